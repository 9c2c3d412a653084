/**
 * Real processes, real files, real sockets: what a user of the server and of the library would see. The fixtures, by subject:
 *
 * <pre>
 *   one process           ServerProcess, QuickStart
 *   a cluster of servers  MemberProcesses starts and asks members of any build; ServerCluster is three of this build
 *   clients               WritesOnce, WatchesOnce, LockClient, KeyClient, Bank, WatchCutter, ClientLoad
 *   released versions     Released, ReleasedBuild, RecordedCluster, RecordedKeys, RecordedDocuments, MemberState
 *   nodes in this JVM     Trio, RealNodes, Sum, SumInAFile, CutLog, Leftovers
 *   embedding programs    GroupsProcess, GroupsMember, GroupsReport, LeaseMember
 *   deployments           FakeKubernetes
 *   all tests             TooSlow, Folders
 * </pre>
 *
 * <p>A test is named after the promise that it checks. Tests with releases begin with {@code Mixed}, or have {@code Release} in
 * their name. Tests that follow a page of the manual end with {@code PageTest}.
 */
@NullMarked
package io.reactorraft.integration;

import org.jspecify.annotations.NullMarked;
