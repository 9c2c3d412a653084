/**
 * The campaigns of {@code torture.jar}. Real processes are killed, lose power, or find their files injured. What is found
 * afterwards is compared with what was acknowledged.
 *
 * <pre>
 *   all campaigns                TortureMain, Campaign, CampaignOptions, Progress, Finding, ViolationException
 *   kill                         KillCommand, KillCampaign
 *   power-loss                   PowerLossCommand, PowerLossCampaign, Writeback
 *   corrupt                      CorruptCommand, CorruptCampaign, Specimen, Injury
 *     the process that writes    DriveCommand, Driver, Workload, Operation, Stores, Content, SnapshotContent, Fault
 *     who strikes and judges it  Victim, Aim, Witness, Model, GroupModel, Found
 *   run, a whole cluster         RunCommand, RunCampaign
 *     its nodes                  Sandbox, Wires, Crew, ServerNode, ServerCommand, NodeDisk
 *     its faults                 Nemesis, MemberNemesis, Change
 *     its clients                RunClient, StoreClient, MemberClient, Watchers, Watcher, Http
 *     its checks                 Registers, CallExport, LeadershipRecord, WatchLog, WatchTruth
 *   disks and the kernel         LoopImage, FailingDisk, Directories, Libc
 * </pre>
 */
@NullMarked
package io.reactorraft.torture;

import org.jspecify.annotations.NullMarked;
