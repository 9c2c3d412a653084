/**
 * Runs the WebFlux example's manifest under Kubernetes' own controllers, with real processes and without containers.
 *
 * <pre>
 *   KubernetesCampaignTest ─unshare─▶ Campaign ─┬─ ControlPlane   etcd, the API server and the controller manager
 *                                               ├─ Kubelet, Pod   start, probe and stop a JVM for each pod, in a network of its own
 *                                               ├─ ClusterDns     answers with the addresses that the controllers list
 *                                               ├─ Traffic        web requests to the pods that are ready
 *                                               └─ Ledger         what the Witness in each pod has written of its jobs and its lock
 * </pre>
 */
@NullMarked
package io.reactorraft.kubernetes;

import org.jspecify.annotations.NullMarked;
