/**
 * Raft consensus for Project Reactor: the API, and the runtime behind it.
 *
 * <p>Start at {@link io.reactorraft.RaftNode}. The classes of the runtime are hidden. This is what each of them does:
 *
 * <pre>
 * A node, its start and its end
 *   LocalNode              the node behind the API: hands each call to the part that does the work
 *   NodeComponents              the parts of a node, and how they are connected
 *   NodeContext            what every part works with
 *   NodeSettings           the configuration of a node
 *   NodeServices           its transport, log, snapshots, metrics and tracing
 *   NodeThreads            its threads, clocks and seed
 *   NodeThread             one of its threads, as a scheduler
 *   NodeCrew               two threads that share applying commands and telling subscribers
 *   TaskWorker             what a part of the node schedules its tasks with
 *   LoopThread             runs the loop on the transport's thread if it can
 *   Lifecycle              whether it starts, runs, stops or has ended, and why
 *   NodeStart              how it starts, step by step
 *   NodeRecovery           the first step: opens the log, binds the port
 *   LoopStart              the last step: makes the core, begins the loop
 *   FirstCatchUp           tells when the node is ready
 *   LastWork               what a node does before it stops
 *   NodeStop               how it stops, step by step
 *   ErrorWatch             ends the node when an error escapes; the Watched… classes belong to it
 *   BlockHoundRules        lets the threads sleep if an application uses BlockHound
 *   TaskWatchdog           notices application code that blocks a thread
 *   SerialQueue            runs tasks one after another, to apply commands or to tell subscribers
 *   SafeMetrics            keeps a meter's mistakes from the node
 *   SafeTracing            keeps a tracer's mistakes from proposals
 *
 * The loop that owns the core
 *   RunLoop                takes events, lets the core see them, emits what the core wants done
 *   Inbox                  the events that wait for the loop
 *   Ticker                 cuts time into ticks
 *   TickWork               what happens at each tick
 *   ReadyPipeline          carries out what the core wants done
 *   LogQueue               writes the log, then sends what that promises
 *   LogPiece               what is written together
 *   CommitNotices          has a new commit index wait for the next write
 *   Eviction               which entries the log need not keep in memory
 *   RefusedAppends         what a full disk has refused
 *   PeerGate               takes what peers send
 *   MessageFilter          which messages may come in, and which may leave
 *   HeldMessages           which messages wait a little, since they are mostly not needed
 *
 * Proposals
 *   Proposer               makes entries of commands, and reserves room
 *   ProposalBudget         how many proposals may wait
 *   EntryLimit             the largest entry that all logs can hold
 *   EntryStamp             adds the leader's time to a command
 *   PendingProposals       waits for the loop, which appends, forwards or parks proposals
 *   FirstCommands          keeps the first command back until all members have a state machine
 *   EarlyCommands          keeps commands of a part back until the group has the part
 *   Forwarding             hands proposals to the leader, and reads its answers
 *   PeerRequests           answers requests of other members
 *   AppendedProposals      who waits for which entry
 *   PendingProposal        a proposal and its outcome, which its subscriber is told
 *   LocalPart              proposes to one state machine, and reads it
 *   CommandStream          proposals of a whole stream, in order
 *   LocalSession           commands that are applied once, however often they are tried
 *
 * The state, equal on all replicas. What the runtime itself keeps so is in the package io.reactorraft.replicated
 *   Applier                applies committed entries in order, and answers reads
 *   EntryApplication       applies one entry
 *   ApplierStage           what it does just now; ApplierStages checks each step
 *   AppliedView            what other threads know of the state
 *   Program                the state machines that this member was built with
 *   ApplyListener          is told what it has done
 *   ApplierJob             entries that it was given
 *   ApplierHalt            where the applier halted, and why
 *   SkipCheck              whether the group may skip an entry
 *   Skipping               halts the applier, and frees it again
 *   SkipSearch             searches the log for the entry that frees it
 *   Rewind                 where the state begins anew without an entry
 *   AppliedWork            what follows once entries are applied
 *   ReplicatedState        the whole state: the application's, the runtime's and the members
 *   ElectionOnly           the state machine of a node without one
 *   Machines               all state machines of the node, each a Machine with its codecs
 *   PartState              one part of the state: the application's own state machine, or one beside it
 *   SnapshotShare          what a snapshot has for one part
 *   KeptState              a state that a snapshot stands for without holding its bytes
 *   StateMachineUse        keeps two nodes from using one state machine object
 *   SettingsAgreement      has the leader propose settings, rules and the time
 *   KnownRules             the rules that all members know
 *   GroupClock             the time for new entries, by most voters' clocks
 *   SnapshotTaker          takes snapshots, and deletes the log before them
 *   SnapshotAlarm          whether they fail
 *   SnapshotTransfers      sends and receives snapshots
 *   LaggingFollowers       followers that do not catch up
 *   Restoration            loads snapshots
 *   SnapshotContent        what each state machine has of a snapshot
 *   SnapshotDelivery       brings it to a state machine that may block its thread
 *
 * Reads
 *   Reader                 begins a read
 *   PendingRead            a read that waits
 *   QueryRead              one with a query of the application
 *   PendingReads           has a quorum confirm reads
 *   ReadBatch              reads that are confirmed and answered together
 *   HeldReads              those that wait until their index is applied
 *   Lease                  until when no other leader can have committed anything
 *   LeaseKeeping           switches leases on when the group has decided so, and ends the wait for promises
 *
 * Leadership
 *   LeadershipWatch        notices that the leader, the term or the role has changed
 *   LeadershipBroadcaster  shows that to subscribers
 *   LeaderWork             runs an application's work while this node leads
 *   NodeFitness             whether the node is fit to lead; its alarms
 *   LeadershipHandover     when a leader hands over, and to whom
 *   TransferRequests     asks the leader to hand over to a named member
 *   LostLeader             has a follower forget a leader that is gone or silent
 *
 * What people, peers and metrics see
 *   NodeStatus             the status of the node, renewed in each turn of the loop
 *   PeerView               what is known of each member
 *   PeerBroadcaster        shows that to subscribers
 *   PeerSurvey             hears what peers say of their clocks, logs and disks
 *   Gauges                 the status as numbers
 *
 * Members
 *   GroupMembers           this node's part in its group
 *   MemberDirectory        the members as this node knows them now
 *   Configurations         puts changes of the members in force
 *   MembershipChanges      where a leader takes requests to change the members
 *   TargetMembers          the members that a request leads to
 *   MembershipPlan         the next step towards them
 *   MembershipClient       requests of this node to change the members
 *   Joining                how a new member asks to be let in
 *   OwnAddress             tells the group a new address of this node
 *   PeerWatch              judges peers
 *   LostMajority           tells the operator what to do without a majority
 *   Departure              whether this node must end: removed, refused, or beside another group
 *   PeerVerdict            what the group has against a peer
 *   Refusals               which peers refuse this node
 *   SeenDisks              notices copied and shortened disks
 *   OtherGroups            notices another group of the same name
 *   TwoHistories           tells of members that have committed something else
 *   FirstMembers           how first members find each other and found the group
 *   WaitingGate            takes what peers send meanwhile
 *   Genesis                the first entry of a group
 *   Founding               begins a group with a state
 *   ForcedStart            has the last survivor of a group go on alone
 *   NodeFactory, MemberProtos, MemberEntries, PeerCalls, ForwardedProposals, Statuses
 *   Advice                 tells people how to change the members
 * </pre>
 */
@NullMarked
package io.reactorraft;

import org.jspecify.annotations.NullMarked;
