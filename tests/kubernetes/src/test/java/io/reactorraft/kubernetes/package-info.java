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
 *
 * <p>The campaign performs rolling updates, scales the Deployment, kills single pods and majorities, and deletes all
 * pods. The holders of a lock or leadership must never overlap, fencing tokens must increase, and no web request may
 * fail. It prints how long jobs had no instance to run them, and {@code -Dkubernetes.judgeGaps=true} makes a long gap a
 * failure. {@code Plan} has the other properties. The logs are in {@code target/kubernetes-*}.
 *
 * <p>The test is skipped unless it runs as root and finds {@code etcd}, {@code kube-apiserver},
 * {@code kube-controller-manager} and {@code kubectl} on the {@code PATH}. {@code .ci/run --full kubernetes} installs
 * them with {@code micromamba}.
 */
@NullMarked
package io.reactorraft.kubernetes;

import org.jspecify.annotations.NullMarked;
