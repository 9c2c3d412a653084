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
 *
 * <ul>
 * <li>{@code run}: Members are killed, paused, disconnected, added and removed. Their disks slow down, fill up, fail or
 *     lose power. What must hold: each key is linearizable, watches miss nothing, and no two holders of a lock overlap.
 * <li>{@code kill}: The process is killed at each step of the log and the snapshot store. What must hold: nothing
 *     acknowledged is lost, and the next start succeeds.
 * <li>{@code corrupt}: One file is damaged, deleted or replaced by an older version. What must hold: the next start
 *     recovers all data, or names the file and the offset.
 * <li>{@code power-loss}: A disk loses what was not fsynced, with pages written in any order. What must hold: nothing
 *     acknowledged is lost.
 * </ul>
 *
 * <p>Besides what {@code RunCampaign} lists, {@code run} checks that no write is applied twice. A removed member exits
 * with code 4, and a member whose disk fails must exit with code 1. Every member must accept writes two minutes after
 * the last fault, and the membership must match the last requested change after five minutes. The fault
 * {@code cut-clients} disconnects Java clients until their sessions expire, while another client requests their locks
 * over HTTP. A run is valid only if the leader changed at least five times a minute, and at least 70 % of the calls got
 * a response.
 *
 * <p>With {@code --subject sqlite}, {@code kill} and {@code power-loss} test three members of the SQLite accounts
 * example in one process. No acknowledged transfer may be lost or applied twice.
 *
 * <p>The tools are themselves tested against known bugs. {@code power-loss} first tests stores that skip fsyncs, and
 * must detect 9 of 10 cases. With SQLite, it must first detect a variant without fsync, and a variant that commits
 * after each command. {@code run --patch DIR} runs the servers with the modified classes in that directory. The patches
 * in {@code tests/integration/seeded-bugs} are designed to be detected with {@code --seed 1 --nemesis kill} and with
 * {@code --seed 2 --rate 40}.
 */
@NullMarked
package io.reactorraft.torture;

import org.jspecify.annotations.NullMarked;
