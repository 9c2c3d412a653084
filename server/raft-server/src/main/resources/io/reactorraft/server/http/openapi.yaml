openapi: 3.0.3
info:
  title: Reactor Raft server
  version: '1'
  license: {name: Apache-2.0, url: 'https://www.apache.org/licenses/LICENSE-2.0'}
  description: |
    A replicated key-value store with sessions, locks and leaderships. Any member answers any request, and forwards writes and
    linearizable reads to the leader.

    - `/v1` only gains fields in later versions, so ignore the fields that you do not know.
    - A member refuses the parameters and fields that it does not know. Only the probes ignore them.
    - Every `GET` also answers `HEAD`.
    - In a query, `+` and `%20` are a space, and a plus is written `%2B`. In a path, a plus is a plus.
    - Only a change of a single key can evaluate `If-Match` and `If-None-Match`. Other changes refuse these headers with 400.
    - A duration is a number with a unit, such as `500ms`, `15s` or `5m`.
    - A refusal is a problem document (RFC 9457). After a lost connection, the outcome of a change is unknown.
servers:
  - {url: /, description: The member that serves this document}
security:
  - token: []
  - {}
tags:
  - {name: keys, description: 'Keys, transactions and watches'}
  - {name: locks, description: 'Sessions, and the locks and leaderships that they hold'}
  - {name: jobs, description: The jobs that Java clients schedule}
  - {name: cluster, description: 'Members, their leader, settings and backups'}
  - {name: member, description: The member that is asked}

paths:
  /v1/kv/{key}:
    parameters:
      - name: key
        in: path
        required: true
        description: >-
          1 to 1,024 bytes of UTF-8. A slash may be written as it is, or as `%2F`. No segment between slashes is empty, `.` or `..`.
        schema: {type: string, minLength: 1, maxLength: 1024}
    get:
      tags: [keys]
      operationId: getKey
      summary: Read a key
      parameters:
        - $ref: '#/components/parameters/Consistency'
        - $ref: '#/components/parameters/Revision'
        - $ref: '#/components/parameters/IfMatch'
        - name: If-None-Match
          in: header
          description: The answer is 304 if the key has one of these entity tags.
          schema: {type: string}
      responses:
        '200':
          description: The bytes of the value.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Store-Revision: {$ref: '#/components/headers/Store-Revision'}
            Key-Expires-At: {$ref: '#/components/headers/Key-Expires-At'}
            Key-Session: {$ref: '#/components/headers/Key-Session'}
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        '304':
          description: The client has this value already.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Store-Revision: {$ref: '#/components/headers/Store-Revision'}
            Key-Expires-At: {$ref: '#/components/headers/Key-Expires-At'}
            Key-Session: {$ref: '#/components/headers/Key-Session'}
        '404': {$ref: '#/components/responses/NotFound'}
        '410': {$ref: '#/components/responses/Gone'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        default: {$ref: '#/components/responses/CommonProblem'}
    put:
      tags: [keys]
      operationId: putKey
      summary: Set a key
      description: >-
        The key may get a lifetime, by either `ttl` or `session`. A put without them makes the key permanent. A lifetime counts 128 bytes
        against `quota`. `ttl=keep` requires that the key exists, which counts as a further condition after those of the request.
      parameters:
        - name: ttl
          in: query
          schema: {$ref: '#/components/schemas/TimeToLive'}
        - name: session
          in: query
          description: The key is deleted when this session ends.
          schema: {$ref: '#/components/schemas/SessionId'}
        - $ref: '#/components/parameters/Lock'
        - $ref: '#/components/parameters/Fence'
        - $ref: '#/components/parameters/IfMatch'
        - name: If-None-Match
          in: header
          description: Lets the put create the key, but not replace it. It cannot be combined with `If-Match`.
          schema: {type: string, enum: ['*']}
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        description: The value, at most 1 MiB, without a content encoding. Any content type is accepted, and none is stored.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '200':
          description: The key is set.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/PutResult'}
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '422': {$ref: '#/components/responses/IdempotencyKeyReused'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}
    delete:
      tags: [keys]
      operationId: deleteKey
      summary: Delete a key
      parameters:
        - $ref: '#/components/parameters/Lock'
        - $ref: '#/components/parameters/Fence'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The key has no value now.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/DeleteResult'}
        '409': {$ref: '#/components/responses/Conflict'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '422': {$ref: '#/components/responses/IdempotencyKeyReused'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/kv:
    get:
      tags: [keys]
      operationId: listKeys
      summary: Read the keys that begin with a prefix
      description: >-
        For the next page, add `after` with the last key, and `revision` with the revision of the first page. A page also ends once it has
        4 MiB of keys and values.
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Revision'
        - $ref: '#/components/parameters/Consistency'
        - name: fold
          in: query
          description: Leaves the values out, and lists one folder for all keys that continue behind a further slash.
          schema: {type: boolean, default: false}
      responses:
        '200':
          description: A page of keys, in their order.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/KeyPage'}
        '410': {$ref: '#/components/responses/Gone'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/transactions:
    post:
      tags: [keys]
      operationId: transact
      summary: Make all changes if all conditions hold, and otherwise none
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Transaction'}
      responses:
        '200':
          description: All changes are made.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/TransactionResult'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '422': {$ref: '#/components/responses/IdempotencyKeyReused'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/compact:
    post:
      tags: [keys]
      operationId: compact
      summary: Drop the history before a revision
      description: Open watches continue. A client that pages through a range at a dropped revision must begin again.
      parameters:
        - name: revision
          in: query
          description: By default, the latest revision.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        '200':
          description: The history is dropped.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Compaction'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/watch:
    get:
      tags: [keys]
      operationId: watch
      summary: Follow the changes under a prefix
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - name: from
          in: query
          description: >-
            The first revision to report. By default, the watch begins now. If this member has not applied the revision yet, the watch
            waits for it. If the cluster has not reached it, the answer is `revision-ahead`.
          schema: {type: integer, format: int64, minimum: 1}
        - name: Last-Event-ID
          in: header
          description: The `id` of the last event that the client has. It overrides `from`, so a client that reconnects misses nothing.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        '200':
          description: |
            Server-sent events, with a comment every 15 seconds. `x-events` has the schema of each event's data.

            - An event that has only an `id` tells the revision up to which the client is up to date. A watch begins with such an event.
            - `put` and `delete` have a `Change`, and its revision as their `id`.
            - `lagged` ends a watch that is too far behind. Start a new watch at its `resume`. If that is `compacted`, read the present state.
            - `no-leader` ends a watch on a member that is cut off. Continue at another member.

            The status is 200 even without a leader, because browsers stop reconnecting after any other status. If the store changes
            but no watched key does, an event with only an `id` comes every 10 seconds. Under heavy load it comes up to once per
            second, so that its revision is still in the history. A client that does not read for one minute is disconnected.
            Unread events count against the member's memory for clients. While that memory is short, a client that needs 10 seconds
            for one event is disconnected, and must resume.
          content:
            text/event-stream:
              schema: {type: string}
              x-events:
                put: {$ref: '#/components/schemas/Change'}
                delete: {$ref: '#/components/schemas/Change'}
                lagged: {$ref: '#/components/schemas/Lagged'}
                no-leader: {$ref: '#/components/schemas/Problem'}
        '410': {$ref: '#/components/responses/Gone'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/sessions:
    get:
      tags: [locks]
      operationId: listSessions
      summary: List the sessions, oldest first
      parameters:
        - name: prefix
          in: query
          description: The beginning of the client's name.
          schema: {type: string}
        - name: after
          in: query
          description: The last session of the page before.
          schema: {type: integer, format: int64, minimum: 0}
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: A page of sessions.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SessionPage'}
        default: {$ref: '#/components/responses/CommonProblem'}
    post:
      tags: [locks]
      operationId: openSession
      summary: Open a session
      description: '`client` and `time` stand in the query or in the body.'
      parameters:
        - name: client
          in: query
          description: By default, `unnamed`.
          schema: {$ref: '#/components/schemas/ClientName'}
        - name: time
          in: query
          description: 5 seconds to 10 minutes. By default, `15s`.
          schema: {$ref: '#/components/schemas/SessionTime'}
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NewSession'}
      responses:
        '200':
          description: The session is open.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/OpenedSession'}
          headers:
            Session-Time:
              required: true
              schema: {$ref: '#/components/schemas/SessionTime'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/sessions/{session}:
    parameters:
      - name: session
        in: path
        required: true
        schema: {$ref: '#/components/schemas/SessionId'}
    get:
      tags: [locks]
      operationId: getSession
      summary: Read a session
      responses:
        '200':
          description: The session, as in the list of sessions.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Session'}
        '410': {$ref: '#/components/responses/Gone'}
        default: {$ref: '#/components/responses/CommonProblem'}
    put:
      tags: [locks]
      operationId: sendHeartbeat
      summary: Keep a session open
      description: Send a heartbeat every third of the session's time. A body is refused.
      responses:
        '200':
          description: The session's time begins again.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SessionResult'}
        '410': {$ref: '#/components/responses/Gone'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}
    delete:
      tags: [locks]
      operationId: endSession
      summary: End a session, and give back all that it has
      responses:
        '200':
          description: The session has ended, now or before.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SessionResult'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/locks:
    get:
      tags: [locks]
      operationId: listLocks
      summary: List the locks that are held
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: A page of locks.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LockPage'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/locks/{name}:
    parameters:
      - $ref: '#/components/parameters/Name'
    get:
      tags: [locks]
      operationId: getLock
      summary: Read who holds a lock
      responses:
        '200':
          description: The lock is held.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Holder'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/CommonProblem'}
    put:
      tags: [locks]
      operationId: acquireLock
      summary: Take a lock
      description: Release every request in the end, also if you gave up. A body is refused.
      parameters:
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/Request'
        - $ref: '#/components/parameters/Wait'
      responses:
        '200':
          description: The session holds the lock.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Grant'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}
    delete:
      tags: [locks]
      operationId: releaseLock
      summary: Release a lock, or stop waiting for it
      parameters:
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/Request'
      responses:
        '200':
          description: The request is over.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Release'}
        '409': {$ref: '#/components/responses/Conflict'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/leaderships:
    get:
      tags: [locks]
      operationId: listLeaderships
      summary: List the leaderships that are held
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: A page of leaderships.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/LeadershipPage'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/leaderships/{name}:
    parameters:
      - $ref: '#/components/parameters/Name'
    get:
      tags: [locks]
      operationId: getLeadership
      summary: Read who holds a leadership
      responses:
        '200':
          description: The leadership is held.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Holder'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/CommonProblem'}
    put:
      tags: [locks]
      operationId: acquireLeadership
      summary: Take a leadership
      description: Release every request in the end, also if you gave up. A body is refused.
      parameters:
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/Request'
        - $ref: '#/components/parameters/Wait'
      responses:
        '200':
          description: The session holds the leadership.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Grant'}
        '409': {$ref: '#/components/responses/Conflict'}
        '410': {$ref: '#/components/responses/Gone'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}
    delete:
      tags: [locks]
      operationId: releaseLeadership
      summary: Release a leadership, or stop waiting for it
      parameters:
        - $ref: '#/components/parameters/Session'
        - $ref: '#/components/parameters/Request'
      responses:
        '200':
          description: The request is over.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Release'}
        '409': {$ref: '#/components/responses/Conflict'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/free:
    post:
      tags: [locks]
      operationId: freeLock
      summary: Take a lock from its holder
      description: >-
        The holder's next heartbeat is refused. The lock passes on when the holder ends its session, or at the latest after the session's
        time. The holder also loses all other locks, leaderships and keys of that session.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/HeldLock'}
      responses:
        '200':
          description: The holder's session is about to end.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/SessionResult'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/jobs:
    get:
      tags: [jobs]
      operationId: listJobs
      summary: List the jobs, in the order of their ids
      parameters:
        - $ref: '#/components/parameters/Prefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Search'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: A page of jobs.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JobPage'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/jobs/run:
    post:
      tags: [jobs]
      operationId: runJob
      summary: Ask a job's owner to run the job once
      description: A paused job runs, too. A run in progress finishes first. Requests that are made before the run starts become one run.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NamedJob'}
      responses:
        '200':
          description: The run is requested.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JobState'}
        '404': {$ref: '#/components/responses/NotFound'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/jobs/pause:
    post:
      tags: [jobs]
      operationId: pauseJob
      summary: Skip a job's firings
      description: A run in progress continues.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NamedJob'}
      responses:
        '200':
          description: The job is paused.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JobState'}
        '404': {$ref: '#/components/responses/NotFound'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/jobs/resume:
    post:
      tags: [jobs]
      operationId: resumeJob
      summary: Resume a paused job
      description: The job continues at its next firing.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/NamedJob'}
      responses:
        '200':
          description: The job is not paused.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/JobState'}
        '404': {$ref: '#/components/responses/NotFound'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/members:
    get:
      tags: [cluster]
      operationId: listMembers
      summary: List the members
      responses:
        '200': {$ref: '#/components/responses/Members'}
        default: {$ref: '#/components/responses/CommonProblem'}
    post:
      tags: [cluster]
      operationId: addMember
      summary: Add or change a member
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WantedMember'}
      responses:
        '200': {$ref: '#/components/responses/Members'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}
    put:
      tags: [cluster]
      operationId: setMembers
      summary: Make the cluster consist of exactly the members in the list
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/WantedMembers'}
      responses:
        '200': {$ref: '#/components/responses/Members'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/members/{id}:
    parameters:
      - $ref: '#/components/parameters/MemberId'
    delete:
      tags: [cluster]
      operationId: removeMember
      summary: Remove a member
      parameters:
        - name: dataId
          in: query
          description: The member is removed only if it still has this data directory.
          schema: {$ref: '#/components/schemas/DataId'}
      responses:
        '200': {$ref: '#/components/responses/Members'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/members/{id}/promote:
    parameters:
      - $ref: '#/components/parameters/MemberId'
    post:
      tags: [cluster]
      operationId: promoteMember
      summary: Give a learner its vote
      responses:
        '200': {$ref: '#/components/responses/Members'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/members/{id}/replace:
    parameters:
      - $ref: '#/components/parameters/MemberId'
    post:
      tags: [cluster]
      operationId: replaceMember
      summary: Let a member come back with an empty data directory
      requestBody:
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Replacement'}
      responses:
        '200': {$ref: '#/components/responses/Members'}
        '404': {$ref: '#/components/responses/NotFound'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/leadership:
    get:
      tags: [cluster]
      operationId: followLeader
      summary: Follow the changes of the cluster's leader
      responses:
        '200':
          description: Server-sent events, with a comment every 15 seconds. If `Accept` prefers JSON, the member answers once.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Leader'}
            text/event-stream:
              schema: {type: string}
              x-events:
                message: {$ref: '#/components/schemas/Leader'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/leadership/transfer:
    post:
      tags: [cluster]
      operationId: transferLeadership
      summary: Hand the leadership of the cluster over
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Transfer'}
      responses:
        '200':
          description: The named member leads.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Leader'}
        '409': {$ref: '#/components/responses/Conflict'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/settings:
    get:
      tags: [cluster]
      operationId: getSettings
      summary: Read the settings of the cluster
      responses:
        '200':
          description: All settings.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Settings'}
        default: {$ref: '#/components/responses/CommonProblem'}
    put:
      tags: [cluster]
      operationId: changeSettings
      summary: Change the settings that the body names
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/SettingsChange'}
      responses:
        '200':
          description: All settings, after the change.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Settings'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/backup:
    get:
      tags: [cluster]
      operationId: getBackup
      summary: Download the whole store
      description: With `consistency=stale`, the backup holds what this member has, even if it has no leader or is quarantined.
      parameters:
        - $ref: '#/components/parameters/Consistency'
      responses:
        '200':
          description: The store at one revision, as a stream for `raft-server restore`.
          content:
            application/octet-stream:
              schema: {type: string, format: binary}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/status:
    get:
      tags: [member]
      operationId: getStatus
      summary: Read this member's view of itself and of the others
      responses:
        '200':
          description: The status. It needs no leader.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Status'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/snapshot:
    post:
      tags: [member]
      operationId: takeSnapshot
      summary: Take a snapshot of this member's state
      responses:
        '200':
          description: The snapshot is taken.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Snapshot'}
        '415': {$ref: '#/components/responses/UnsupportedMediaType'}
        '507': {$ref: '#/components/responses/Full'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/access:
    get:
      tags: [member]
      operationId: getAccess
      summary: Read what the caller may do
      responses:
        '200':
          description: The caller's name and roles.
          content:
            application/json:
              schema: {$ref: '#/components/schemas/Access'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /v1/openapi.json:
    get:
      tags: [member]
      operationId: getOpenApi
      summary: Read this document
      responses:
        '200':
          description: The API of this member's release.
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/CommonProblem'}

  /livez:
    get:
      tags: [member]
      operationId: getLiveness
      summary: Ask whether the member lives
      description: It fails only if the Raft loop has made no progress for 10 seconds, which a restart may fix.
      security: []
      parameters:
        - $ref: '#/components/parameters/Exclude'
      responses:
        '200': {$ref: '#/components/responses/Checks'}
        '503': {$ref: '#/components/responses/Checks'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /livez/{check}:
    get:
      tags: [member]
      operationId: getLivenessCheck
      summary: Run one check of liveness
      security: []
      parameters:
        - name: check
          in: path
          required: true
          description: The only check is `loop`.
          schema: {type: string}
      responses:
        '200': {$ref: '#/components/responses/Checks'}
        '503': {$ref: '#/components/responses/Checks'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /readyz:
    get:
      tags: [member]
      operationId: getReadiness
      summary: Ask whether the member can serve
      description: It succeeds once the log is read back, and the member has caught up with a leader. It fails while the member has
        halted or is stuck, and while its disk is full or does not answer.
      security: []
      parameters:
        - $ref: '#/components/parameters/Exclude'
      responses:
        '200': {$ref: '#/components/responses/Checks'}
        '503': {$ref: '#/components/responses/Checks'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /readyz/{check}:
    get:
      tags: [member]
      operationId: getReadinessCheck
      summary: Run one check of readiness
      security: []
      parameters:
        - name: check
          in: path
          required: true
          description: >-
            The checks are `log`, `open`, `leader`, `state` and `disk`. `state` fails while the member has halted or its state machine is
            stuck. `disk` fails while the disk is full or does not answer, or the full disks of other members keep the group from committing.
          schema: {type: string}
      responses:
        '200': {$ref: '#/components/responses/Checks'}
        '503': {$ref: '#/components/responses/Checks'}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/CommonProblem'}

  /metrics:
    get:
      tags: [member]
      operationId: getMetrics
      summary: Read the metrics
      responses:
        '200':
          description: The text format of Prometheus.
          content:
            text/plain:
              schema: {type: string}
        default: {$ref: '#/components/responses/CommonProblem'}

  /:
    get:
      tags: [member]
      operationId: getPage
      summary: Open the web page
      description: 'The page shows a value only when its key is opened. `/#key=a/b` opens a key, and `/#prefix=a/` a folder.'
      security: []
      responses:
        '200':
          description: The page, which holds nothing of the cluster, and asks for a token if it needs one.
          content:
            text/html:
              schema: {type: string}
        default: {$ref: '#/components/responses/CommonProblem'}

  /page/{file}:
    get:
      tags: [member]
      operationId: getPageFile
      summary: Read a script or a style sheet of the web page
      security: []
      parameters:
        - name: file
          in: path
          required: true
          schema: {type: string}
      responses:
        '200':
          description: The file.
          content:
            text/javascript:
              schema: {type: string}
            text/css:
              schema: {type: string}
        '404': {$ref: '#/components/responses/NotFound'}
        default: {$ref: '#/components/responses/CommonProblem'}

components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: |
        A member with `--http-tokens` needs a token, or a client certificate that its file of tokens names.

        - The role `read` allows every `GET`. `write` also changes keys, sessions, locks, leaderships and jobs. All other changes,
          compaction and `/v1/free` need `admin`.
        - A token with prefixes gets 403 for keys, prefixes, lock names and job ids outside them, for the sessions of others, and for
          `/v1/backup`, `/v1/settings` and `/metrics`. Its lists of sessions, locks, leaderships and jobs have only what it may see, and
          its status leaves out the details of alarms.

  parameters:
    Consistency:
      name: consistency
      in: query
      description: >-
        `linearizable` sees every write that was acknowledged before. `lease` promises the same, but trusts the leader's lease if the
        setting `leaseReads` is on. `stale` is what this member has, and needs no leader.
      schema: {type: string, enum: [linearizable, lease, stale], default: linearizable}
    Revision:
      name: revision
      in: query
      description: Reads the store as it was at this earlier revision.
      schema: {type: integer, format: int64, minimum: 0}
    Prefix:
      name: prefix
      in: query
      description: The beginning of the keys or names. By default, it is empty.
      schema: {type: string}
    Search:
      name: search
      in: query
      description: A text that the name or id contains, in any case of letters. It may also be in the holder, the owner or the session's id.
      schema: {type: string}
    After:
      name: after
      in: query
      description: The last key, folder or name of the page before.
      schema: {type: string}
    Limit:
      name: limit
      in: query
      description: The most entries of a page.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    Lock:
      name: lock
      in: query
      description: The key is changed only while this lock or leadership is held with the fencing token `fence`.
      schema: {type: string, minLength: 1, maxLength: 512}
    Fence:
      name: fence
      in: query
      description: It goes with `lock`.
      schema: {$ref: '#/components/schemas/Fence'}
    IfMatch:
      name: If-Match
      in: header
      description: The key's last change must have one of these entity tags, such as `"12"`. With `*`, the key must have a value.
      schema: {type: string}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        A UUID that makes the write safe to repeat. Within `idempotencyWindow`, a retry gets the result of the first attempt. The refusal
        `quota` is not recorded, so that write may be repeated with the same UUID. A UUID of version 7 is `invalid` if its time is more
        than `idempotencyWindow` ahead of the cluster's. The results of a client whose clock is ahead are kept up to twice as long.
      schema: {type: string}
    Name:
      name: name
      in: path
      required: true
      description: A name follows the rule of keys for slashes, because a proxy that normalizes the path could address another lock.
      schema: {type: string, minLength: 1, maxLength: 512}
    Session:
      name: session
      in: query
      required: true
      schema: {$ref: '#/components/schemas/SessionId'}
    Request:
      name: request
      in: query
      required: true
      description: >-
        Each request of a session has a number of its own, from 1 on. A repeated request keeps its place in the queue. A release has the
        name and the number of its request, and is `refused` if that number belongs to another name. A released number is refused from
        then on, even if its request arrives later. A session may leave at most 1,000 gaps in its numbers, and a request that would leave
        another gap is `refused`. A release never fails for that reason: it treats the numbers of the lowest gap as released.
      schema: {type: integer, format: int64, minimum: 1}
    Wait:
      name: wait
      in: query
      description: >-
        How long to wait while somebody else holds the name, at most `1h`. If the member cannot catch up with a leader for 5 seconds, a
        waiting request gets `outcome-unknown`. Repeat it at another member, with the same request number.
      schema: {type: string, default: 0s}
    MemberId:
      name: id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/MemberId'}
    Exclude:
      name: exclude
      in: query
      description: The checks to leave out, with commas between them.
      schema: {type: string}

  headers:
    ETag:
      description: The key's entity tag, which is the revision of its last change in quotes.
      required: true
      schema: {type: string, pattern: '^"[0-9]+"$'}
    Store-Revision:
      description: The revision of the store that was read. A read of a key has this header, also if the key has no value.
      schema: {type: integer, format: int64}
    Key-Expires-At:
      description: The deadline of a key with a time to live.
      schema: {type: string, format: date-time}
    Key-Session:
      description: The session to which the key belongs.
      schema: {$ref: '#/components/schemas/SessionId'}
    Retry-After:
      description: The seconds after which another try makes sense.
      schema: {type: integer, minimum: 1}
    WWW-Authenticate:
      description: The challenge of RFC 6750, with 401 and 403.
      schema: {type: string}

  responses:
    Members:
      description: The members that the cluster has now.
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Members'}
    Checks:
      description: One check a line, as `[+]NAME ok`, or as `[-]NAME` and the reason. The status is 503 if a check has failed.
      content:
        text/plain:
          schema: {type: string}
    CommonProblem:
      description: |
        The problems that do not depend on the operation.

        - `invalid` (400): Correct the request. `field` names the part that is wrong.
        - `unauthenticated` (401): Send a token that the member knows.
        - `forbidden` (403): Use a token with a higher role or with this prefix, or a session of your own.
        - `uri-too-long` (414): A request line has at most 8 KiB.
        - `wrong-host` (421): Allow the name of the host with `--http-hosts`, or let the proxy send `Host: localhost`.
        - `headers-too-large` (431): Headers have at most 16 KiB.
        - `internal` (500): See the log of the member.
        - `no-leader` (503): Try again after `Retry-After`.
        - `overloaded` (503): Try again after `Retry-After`.
        - `not-ready` (503): The member starts or stops: ask another one. If the detail names members that have not answered, start or
          remove those.
        - `outcome-unknown` (504): Repeat the write with the same idempotency key, or read first.
        - `timeout` (504): Nothing was changed. Try again.
      headers:
        Retry-After: {$ref: '#/components/headers/Retry-After'}
        WWW-Authenticate: {$ref: '#/components/headers/WWW-Authenticate'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    NotFound:
      description: |
        - `not-found` (404): The key, the job, the member or the path does not exist, or nobody holds the lock or leadership.
      headers:
        Store-Revision: {$ref: '#/components/headers/Store-Revision'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Conflict:
      description: |
        - `quorum-at-risk` (409): Bring members back before you remove more.
        - `id-used` (409): Choose another member id, or replace the member.
        - `unreachable` (409): Start the member, or correct its address.
        - `refused` (409): The detail says what contradicts the request.
        - `idempotency-key-expired` (409): Read the key first: the write may have been made long ago.
        - `locked` (409): Somebody else has the lock. Ask again with another request number.
        - `request-over` (409): This request was released or refused before. Use another number.
        - `upgrade-needed` (409): Upgrade or start the members that the detail names.
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Gone:
      description: |
        - `writer-ended` (410): Open another writer. Read first if the write was sent before. Only RSocket has writers.
        - `session-ended` (410): Others may have what the session had. End the work, and open another session.
        - `compacted` (410): The revision is forgotten. Read the present state.
        - `revision-ahead` (410): The revision does not exist, for instance after a restore. Read the present state.
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    PreconditionFailed:
      description: |
        - `precondition` (412): The condition does not hold. `revision` is the key's last change, 0 if it has no value, and 0 for a lock. In
          a transaction, `condition` is the index of the first that failed, from 0 on.
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    TooLarge:
      description: |
        - `too-large` (413): A value has at most 1 MiB. For a transaction, the detail names the limit.
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    UnsupportedMediaType:
      description: |
        - `media-type` (415): Send JSON as `application/json`, and values without a content encoding.
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    IdempotencyKeyReused:
      description: |
        - `idempotency-key-reused` (422): Use a new idempotency key for each write.
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Full:
      description: |
        - `quota` (507): Delete keys, or raise `quota`.
        - `disk-full` (507): The leader's disk is full. Another member soon leads: try again.
      headers:
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}

  schemas:
    Problem:
      type: object
      description: A refusal (RFC 9457).
      additionalProperties: true
      required: [type, title, status, detail, applied]
      properties:
        type: {type: string, description: "`urn:reactor-raft:problem:` and the name of the problem. With 405, it is `about:blank`."}
        title: {type: string}
        status: {type: integer}
        detail: {type: string, description: "The cause, for people."}
        applied:
          type: string
          enum: ['no', unknown]
          description: It is `no` if nothing was changed, and `unknown` if the change may have been made.
        field: {type: string, description: "The part of the request that is wrong."}
        leader: {type: string, nullable: true, description: "With `no-leader`, the member that is believed to lead."}
        condition: {type: integer, description: "The index of the first condition of a transaction that failed, from 0 on."}
        revision: {type: integer, format: int64, description: "With `precondition`, the key's last change."}
        retryAfterMillis: {type: integer, format: int64, description: "When another try makes sense."}

    # Keys
    TimeToLive:
      type: string
      description: A duration of 1 second to 365 days, after which the key is deleted. `keep` keeps the key's deadline or session.
      example: 5m
    PutResult:
      type: object
      description: The revision of the change, and its entry in the log.
      additionalProperties: true
      required: [revision, term, index]
      properties:
        revision: {type: integer, format: int64}
        term: {type: integer, format: int64}
        index: {type: integer, format: int64}
    DeleteResult:
      type: object
      additionalProperties: true
      required: [revision, deleted]
      properties:
        revision: {type: integer, format: int64}
        deleted: {type: integer, minimum: 0, maximum: 1, description: "It is 0 if the key had no value."}
    KeyPage:
      type: object
      additionalProperties: true
      required: [revision, entries, more]
      properties:
        revision: {type: integer, format: int64, description: "The revision of the store that the page shows."}
        entries: {type: array, items: {$ref: '#/components/schemas/Entry'}}
        more: {type: boolean, description: "Whether a further page follows."}
    Entry:
      type: object
      description: An entry has `key`, `value` and `revision`. With `fold=true`, it has `bytes` in place of `value`, or only `folder`.
      additionalProperties: true
      properties:
        key: {type: string}
        value: {type: string, format: byte, description: "The value, in base64."}
        bytes: {type: integer, description: "The size of the value."}
        revision: {type: integer, format: int64, description: "The revision of the key's last change."}
        expiresAt: {type: string, format: date-time, description: "The deadline of a key with a time to live."}
        session: {$ref: '#/components/schemas/SessionId'}
        folder: {type: string, description: "The beginning of the keys in the folder, with its slash."}
    Change:
      type: object
      additionalProperties: true
      required: [key, value, revision]
      properties:
        key: {type: string}
        value: {type: string, format: byte, nullable: true, description: "The value in base64, or null for a delete."}
        revision: {type: integer, format: int64}
        cause: {type: string, enum: [expired, session-ended], description: "Why the key has ended by itself."}
        more: {type: boolean, description: "This watch gets a further change of the same transaction."}
    Lagged:
      type: object
      additionalProperties: true
      required: [resume]
      properties:
        resume: {type: integer, format: int64, description: "The revision from which to continue."}
    Compaction:
      type: object
      additionalProperties: true
      required: [compactedRevision]
      properties:
        compactedRevision: {type: integer, format: int64}

    # Transactions
    Transaction:
      type: object
      description: >-
        The document has at most 2 MiB, and its keys, names and values 1.25 MiB. It changes each key once. It may delete a prefix and then
        put keys under it, but not in the other order, and deleted prefixes must not overlap. Its puts name at most one session. A full
        store accepts it if its changes together do not increase the size.
      additionalProperties: false
      required: [then]
      properties:
        if:
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/Condition'}
        then:
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/Step'}
    Condition:
      oneOf:
        - $ref: '#/components/schemas/HasRevision'
        - $ref: '#/components/schemas/Exists'
        - $ref: '#/components/schemas/BelongsToSession'
        - $ref: '#/components/schemas/IsHeld'
    HasRevision:
      type: object
      description: The key's last change has this revision. With 0, the key has no value.
      additionalProperties: false
      required: [key, revision]
      properties:
        key: {type: string}
        revision: {type: integer, format: int64, minimum: 0}
    Exists:
      type: object
      description: The key has a value, or with `false` has none.
      additionalProperties: false
      required: [key, exists]
      properties:
        key: {type: string}
        exists: {type: boolean}
    BelongsToSession:
      type: object
      description: The key belongs to this session.
      additionalProperties: false
      required: [key, session]
      properties:
        key: {type: string}
        session: {$ref: '#/components/schemas/SessionId'}
    IsHeld:
      type: object
      description: The lock or leadership is held with this fencing token.
      additionalProperties: false
      required: [lock, fence]
      properties:
        lock: {type: string}
        fence: {$ref: '#/components/schemas/Fence'}
    Step:
      oneOf:
        - $ref: '#/components/schemas/PutBytes'
        - $ref: '#/components/schemas/PutText'
        - $ref: '#/components/schemas/PutEncodedText'
        - $ref: '#/components/schemas/Delete'
        - $ref: '#/components/schemas/DeletePrefix'
    PutBytes:
      type: object
      description: Sets a key to any bytes. It may have either `ttl` or `session`.
      additionalProperties: false
      required: [put, base64]
      properties:
        put: {type: string}
        base64: {type: string, format: byte}
        ttl: {$ref: '#/components/schemas/TimeToLive'}
        session: {$ref: '#/components/schemas/SessionId'}
    PutEncodedText:
      type: object
      description: >-
        Sets a key to a text in base64 with padding. A `value` that may be plain text is refused: one that does not decode to text, or
        that has no padding and is a word, a number, or 1 to 15 characters long. Prefer `text` or `base64`, which take every value.
        It may have either `ttl` or `session`.
      additionalProperties: false
      required: [put, value]
      properties:
        put: {type: string}
        value: {type: string, format: byte}
        ttl: {$ref: '#/components/schemas/TimeToLive'}
        session: {$ref: '#/components/schemas/SessionId'}
    PutText:
      type: object
      description: Sets a key to a text. It may have either `ttl` or `session`.
      additionalProperties: false
      required: [put, text]
      properties:
        put: {type: string}
        text: {type: string}
        ttl: {$ref: '#/components/schemas/TimeToLive'}
        session: {$ref: '#/components/schemas/SessionId'}
    Delete:
      type: object
      description: Deletes a key, if it has a value.
      additionalProperties: false
      required: [delete]
      properties:
        delete: {type: string}
    DeletePrefix:
      type: object
      description: Deletes all keys that begin with the prefix, which must not be empty.
      additionalProperties: false
      required: [deletePrefix]
      properties:
        deletePrefix: {type: string, minLength: 1}
    TransactionResult:
      type: object
      additionalProperties: true
      required: [revision, term, index, deleted]
      properties:
        revision: {type: integer, format: int64, description: "The revision of the transaction's last change."}
        term: {type: integer, format: int64}
        index: {type: integer, format: int64}
        deleted: {type: integer, description: "How many keys were deleted."}

    # Sessions and locks
    SessionId: {type: integer, format: int64, minimum: 1, description: "The number of a session."}
    SessionTime: {type: string, example: 15s, description: "How long the session lasts without a heartbeat."}
    ClientName: {type: string, minLength: 1, maxLength: 512, description: "The name by which people know the session."}
    Fence: {type: integer, format: int64, minimum: 1, description: "The fencing token, which is higher for each later holder."}
    NewSession:
      type: object
      additionalProperties: false
      properties:
        client: {$ref: '#/components/schemas/ClientName'}
        time: {$ref: '#/components/schemas/SessionTime'}
    OpenedSession:
      type: object
      description: It has `time` if the request had a JSON body, or named `application/json` in `Accept`.
      additionalProperties: true
      required: [session]
      properties:
        session: {$ref: '#/components/schemas/SessionId'}
        time: {$ref: '#/components/schemas/SessionTime'}
    SessionResult:
      type: object
      additionalProperties: true
      required: [session]
      properties:
        session: {$ref: '#/components/schemas/SessionId'}
    Session:
      type: object
      additionalProperties: true
      required: [session, client, time, requests]
      properties:
        session: {$ref: '#/components/schemas/SessionId'}
        client: {type: string}
        time: {$ref: '#/components/schemas/SessionTime'}
        requests: {type: integer, description: "How many locks and leaderships it holds or waits for."}
    SessionPage:
      type: object
      additionalProperties: true
      required: [sessions, total, more]
      properties:
        sessions: {type: array, items: {$ref: '#/components/schemas/Session'}}
        total: {type: integer, description: "How many there are on all pages."}
        more: {type: boolean, description: "Whether a further page follows."}
    Grant:
      type: object
      additionalProperties: true
      required: [fence]
      properties:
        fence: {$ref: '#/components/schemas/Fence'}
    Release:
      type: object
      additionalProperties: true
      required: [session, request]
      properties:
        session: {$ref: '#/components/schemas/SessionId'}
        request: {type: integer, format: int64}
    Holder:
      type: object
      description: The holder, and the first 100 of those who wait.
      additionalProperties: true
      required: [fence, client, session, request, waiting, waitingCount]
      properties:
        fence: {$ref: '#/components/schemas/Fence'}
        client: {type: string}
        session: {$ref: '#/components/schemas/SessionId'}
        request: {type: integer, format: int64}
        waiting: {type: array, items: {$ref: '#/components/schemas/Waiter'}}
        waitingCount: {type: integer}
    Waiter:
      type: object
      additionalProperties: true
      required: [client, session, request]
      properties:
        client: {type: string}
        session: {$ref: '#/components/schemas/SessionId'}
        request: {type: integer, format: int64}
    HeldName:
      type: object
      additionalProperties: true
      required: [name, fence, client, session, request, waitingCount]
      properties:
        name: {type: string}
        fence: {$ref: '#/components/schemas/Fence'}
        client: {type: string}
        session: {$ref: '#/components/schemas/SessionId'}
        request: {type: integer, format: int64}
        waitingCount: {type: integer}
        freed: {type: boolean, description: "An operator has freed a lock of this session. The name is held until the session ends."}
        endsWithin: {type: string, example: 600s, description: "With `freed`: how long the session may last, unless all members restart."}
    HeldLock:
      type: object
      description: A lock, and the fencing token of the holder that is to lose the lock.
      additionalProperties: false
      required: [lock, fence]
      properties:
        lock: {type: string, minLength: 1, maxLength: 512}
        fence: {$ref: '#/components/schemas/Fence'}
    LockPage:
      type: object
      additionalProperties: true
      required: [locks, total, more]
      properties:
        locks: {type: array, items: {$ref: '#/components/schemas/HeldName'}}
        total: {type: integer, description: "How many there are on all pages."}
        more: {type: boolean, description: "Whether a further page follows."}
    LeadershipPage:
      type: object
      additionalProperties: true
      required: [leaderships, total, more]
      properties:
        leaderships: {type: array, items: {$ref: '#/components/schemas/HeldName'}}
        total: {type: integer, description: "How many there are on all pages."}
        more: {type: boolean, description: "Whether a further page follows."}

    # Jobs
    JobId: {type: string, minLength: 1, example: shop/invoices.send, description: "The client's namespace, a slash, and the job's own id."}
    NamedJob:
      type: object
      additionalProperties: false
      required: [id]
      properties:
        id: {$ref: '#/components/schemas/JobId'}
    JobState:
      type: object
      additionalProperties: true
      required: [id, paused, runRequested]
      properties:
        id: {$ref: '#/components/schemas/JobId'}
        paused: {type: boolean}
        runRequested: {type: boolean, description: "A run was requested, and has not started yet."}
    Job:
      type: object
      additionalProperties: true
      required: [id, paused, runRequested, schedule, owner, nextFiring]
      properties:
        id: {$ref: '#/components/schemas/JobId'}
        paused: {type: boolean}
        runRequested: {type: boolean, description: "A run was requested, and has not started yet."}
        schedule: {type: string, description: "The schedule, for people."}
        owner: {type: string, nullable: true, description: "The instance that runs the job, or null if that instance is gone."}
        nextFiring:
          type: string
          format: date-time
          nullable: true
          description: >-
            It lies in the past if the job is overdue or paused. It is null if the schedule has no more firings, or while a job with a
            fixed delay runs.
        nextRetry:
          type: string
          format: date-time
          description: When the owner will retry the failed last run. After a restart, a member may lack the time for a minute.
        openRun: {$ref: '#/components/schemas/JobRun'}
        lastRun: {$ref: '#/components/schemas/JobRun'}
    JobRun:
      type: object
      description: A run in progress has neither `ended` nor `outcome`.
      additionalProperties: true
      required: [scheduledTime, fence, attempt, manual, instance, began]
      properties:
        scheduledTime: {type: string, format: date-time}
        fence: {$ref: '#/components/schemas/Fence'}
        attempt: {type: integer, description: "It counts from 1, and rises with each retry or repeat."}
        manual: {type: boolean, description: "An operator has requested the run."}
        instance: {type: string}
        began: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        outcome: {type: string, description: "It is `succeeded`, `failed` or `aborted`, or `unknown` after a recovery."}
        error: {type: string, description: "The beginning of a failed run's error."}
    JobPage:
      type: object
      additionalProperties: true
      required: [jobs, total, more]
      properties:
        jobs: {type: array, items: {$ref: '#/components/schemas/Job'}}
        total: {type: integer, description: "How many there are on all pages."}
        more: {type: boolean, description: "Whether a further page follows."}

    # The cluster
    MemberId: {type: string, pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$', example: n2}
    DataId: {type: string, pattern: '^([0-9a-fA-F]{2}){1,64}$', description: "The id of a data directory, as the list of members shows it."}
    Role: {type: string, enum: [leader, follower, candidate, learner]}
    Members:
      type: object
      additionalProperties: true
      required: [members]
      properties:
        members: {type: array, items: {$ref: '#/components/schemas/Member'}}
    Member:
      type: object
      additionalProperties: true
      required: [id, address, http, learner, voter, dataId]
      properties:
        id: {$ref: '#/components/schemas/MemberId'}
        address: {type: string, description: "Where the other members reach it."}
        http: {type: string, nullable: true, description: "Where HTTP clients reach it."}
        learner: {type: boolean}
        voter: {type: boolean}
        dataId: {type: string, nullable: true, description: "The id of its data directory, once that is known."}
        leaderPriority: {type: integer}
    WantedMember:
      type: object
      description: A member is a voter, unless `learner` or `voter` says otherwise. The fields behind these two are ignored.
      additionalProperties: false
      required: [id, address]
      properties:
        id: {$ref: '#/components/schemas/MemberId'}
        address: {type: string, example: '10.0.0.2:7001'}
        learner: {type: boolean}
        voter: {type: boolean}
        http: {type: string, nullable: true}
        dataId: {type: string, nullable: true}
        leaderPriority: {type: integer}
    WantedMemberList:
      type: array
      minItems: 1
      items: {$ref: '#/components/schemas/WantedMember'}
    WantedMembers:
      description: The list alone, or in an object as `GET /v1/members` answers it.
      oneOf:
        - $ref: '#/components/schemas/WantedMemberList'
        - type: object
          additionalProperties: false
          required: [members]
          properties:
            members: {$ref: '#/components/schemas/WantedMemberList'}
    Replacement:
      type: object
      description: Names the lost data directory. By default, that is the directory by which the member is known now.
      additionalProperties: false
      properties:
        dataId: {$ref: '#/components/schemas/DataId'}
    Transfer:
      type: object
      additionalProperties: false
      required: [to]
      properties:
        to: {$ref: '#/components/schemas/MemberId'}
    Leader:
      type: object
      description: The role of the member that is asked, and the leader that it knows.
      additionalProperties: true
      required: [group, term, role, leader]
      properties:
        group: {type: string}
        term: {type: integer, format: int64}
        role: {$ref: '#/components/schemas/Role'}
        leader: {type: string, nullable: true}
    Settings:
      type: object
      additionalProperties: true
      required: [version, quota, history, idempotencyWindow, leaseReads]
      properties:
        version: {type: integer, description: "The version of the store's rules."}
        quota: {type: integer, format: int64, description: "The limit of the size of all keys and values, in bytes."}
        history: {type: integer, format: int64, description: "How many changes can be read and watched afterwards."}
        idempotencyWindow: {type: string, description: "How long retries are recognised."}
        leaseReads: {type: boolean, description: "Whether `consistency=lease` trusts the leader's lease."}
    SettingsChange:
      minProperties: 1
      type: object
      additionalProperties: false
      properties:
        version: {type: integer, description: "It only rises."}
        quota:
          description: 1 MiB to 1 TiB, in bytes or as a text such as `512MiB`.
          oneOf:
            - {type: integer, format: int64}
            - {type: string}
        history: {type: integer, format: int64, minimum: 1000, maximum: 10000000}
        idempotencyWindow: {type: string, description: "A duration of 1 second to 24 hours."}
        leaseReads: {type: boolean}

    # One member
    Snapshot:
      type: object
      description: The last entry that the snapshot covers, and the snapshot's size.
      additionalProperties: true
      required: [index, term, bytes]
      properties:
        index: {type: integer, format: int64}
        term: {type: integer, format: int64}
        bytes: {type: integer, format: int64}
    AccessRole: {type: string, enum: [read, write, admin]}
    Access:
      type: object
      description: The field `role` has the caller's highest role. A token without prefixes has one prefix, which is empty.
      additionalProperties: true
      required: [id, name, role, prefixes]
      properties:
        id: {type: string, description: "Tells callers apart. Tokens with the same name share it, and a token without a name has its own."}
        name: {type: string}
        role: {$ref: '#/components/schemas/AccessRole'}
        prefixes: {type: array, items: {$ref: '#/components/schemas/PrefixRole'}}
    PrefixRole:
      type: object
      additionalProperties: true
      required: [prefix, role]
      properties:
        prefix: {type: string}
        name: {type: string, description: "The one name that the role also covers, if the prefix was given without its last slash."}
        role: {$ref: '#/components/schemas/AccessRole'}
    Status:
      type: object
      additionalProperties: true
      required: [id, clusterId, version, commit, term, role, leader, commitIndex, appliedIndex, lastIndex, firstIndex, revision,
        compactedRevision, alarms, members, rules, parts, catchUps]
      properties:
        id: {$ref: '#/components/schemas/MemberId'}
        clusterId: {type: string}
        version: {type: string, description: "This member's release."}
        commit: {type: string, description: "The commit from which the release was built."}
        term: {type: integer, format: int64}
        role: {$ref: '#/components/schemas/Role'}
        leader: {type: string, nullable: true}
        commitIndex: {type: integer, format: int64}
        appliedIndex: {type: integer, format: int64}
        lastIndex: {type: integer, format: int64}
        lastTerm: {type: integer, format: int64, description: "The term of the entry at lastIndex."}
        loading: {type: boolean, description: "The member has started, and still applies its log. Its `members` may be empty or old."}
        firstIndex: {type: integer, format: int64}
        revision: {type: integer, format: int64}
        compactedRevision: {type: integer, format: int64}
        electionInMillis: {type: integer, format: int64, description: "The time until it campaigns, or as a leader checks its quorum."}
        heartbeatInMillis: {type: integer, format: int64, nullable: true, description: "The time until a leader's next heartbeat."}
        alarms: {type: array, items: {$ref: '#/components/schemas/Alarm'}}
        members: {type: array, items: {$ref: '#/components/schemas/MemberStatus'}}
        rules: {$ref: '#/components/schemas/Rules'}
        parts: {type: array, items: {$ref: '#/components/schemas/Part'}}
        catchUps: {type: array, items: {$ref: '#/components/schemas/CatchUp'}}
    Alarm:
      type: object
      additionalProperties: true
      required: [kind, node, message]
      properties:
        kind:
          type: string
          description: >-
            For instance `no-leader`, `disk-full` or `divergence`. The manual's page on troubleshooting
            explains the kinds, and later versions add more.
        node: {$ref: '#/components/schemas/MemberId'}
        message: {type: string}
        index: {type: integer, format: int64, description: "With `divergence`, the entry at which the states differed."}
    MemberStatus:
      type: object
      description: >-
        What this member knows of a member. Only a leader knows `match`, `state`, `active` and `silentMillis`. The fields `role`, `term`,
        `votedFor` and `leader` are that member's own account.
      additionalProperties: true
      required: [id, address, http, rsocket, voter, match, state, active, silentMillis]
      properties:
        id: {$ref: '#/components/schemas/MemberId'}
        address: {type: string}
        http: {type: string, nullable: true}
        rsocket: {type: string, nullable: true}
        voter: {type: boolean}
        match: {type: integer, format: int64, nullable: true, description: "The highest index that is known to be durable there."}
        state: {type: string, nullable: true, description: "It is `probe`, `replicate` or `snapshot`."}
        active: {type: boolean, nullable: true, description: "The leader has heard from it within an election timeout."}
        silentMillis: {type: integer, format: int64, nullable: true, description: "The time since it last answered a heartbeat."}
        reachable: {type: boolean}
        since: {type: string, format: date-time, description: "When it became reachable or unreachable."}
        lastFailure: {type: string, nullable: true, description: "Why it was last lost, or could not be reached."}
        lastFailureAt: {type: string, format: date-time, nullable: true}
        roundTripMicros: {type: integer, format: int64, nullable: true}
        clockSkewMillis: {type: integer, format: int64, nullable: true, description: "How far its clock is ahead of this member's."}
        role: {$ref: '#/components/schemas/Role'}
        term: {type: integer, format: int64}
        votedFor: {type: string, nullable: true}
        leader: {type: string, nullable: true}
        leaderPriority: {type: integer}
        cannotLead: {type: string, nullable: true, description: "Why a leader would not hand over to it now."}
    HeldUpBy:
      type: array
      description: The members that keep the cluster from the latest version, because they do not know it or cannot be reached.
      items: {$ref: '#/components/schemas/MemberId'}
    Rules:
      type: object
      additionalProperties: true
      required: [version, latestVersion, heldUpBy]
      properties:
        version: {type: integer, description: "The version in force."}
        latestVersion: {type: integer, description: "The latest version that this member knows."}
        heldUpBy: {$ref: '#/components/schemas/HeldUpBy'}
    Part:
      type: object
      description: A part of the cluster's state, such as `coordination`.
      additionalProperties: true
      required: [name, version, heldUpBy]
      properties:
        name: {type: string}
        version: {type: integer, description: "The version of its rules in force, or 0 if the cluster does not have the part yet."}
        heldUpBy: {$ref: '#/components/schemas/HeldUpBy'}
    CatchUp:
      type: object
      description: A member that is being brought up to date.
      additionalProperties: true
      required: [member, phase, bytes, expectedBytes, bytesPerSecond, durationMillis]
      properties:
        member: {$ref: '#/components/schemas/MemberId'}
        phase:
          type: string
          enum: [absent, waiting, sending, receiving, restoring, replicating]
          description: The member itself shows `receiving` and `restoring`, and the leader shows the other phases.
        bytes:
          type: integer
          format: int64
          description: What was sent, received or restored in this phase. With `absent` and `replicating`, what the member still lacks.
        expectedBytes: {type: integer, format: int64, description: "The snapshot's size, which may be an estimate, or 0 if it is unknown."}
        bytesPerSecond: {type: integer, format: int64, description: "The rate of the last seconds."}
        durationMillis: {type: integer, format: int64, description: "The time in this phase."}
