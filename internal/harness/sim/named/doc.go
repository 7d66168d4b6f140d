// Package named simulates named nodes under a supervisor such as Kubernetes, for
// Tenet's own tests. The supervisor only starts and stops nodes, and changes their
// disks and configuration. An operator creates the cluster, but none changes the membership.
//
// With TENET_FULL=1, a test runs the system named with each of its four services;
// "--system all" and tenet verify run neither it nor the system neighbors.
//
// # Settings
//
//   - service: replicated, lock, kv-cluster or placement.
//   - nodes: the number of founders.
//   - losses=minority: fewer than half of the voters are lost at a time, and in
//     a store one in a run. With losses=any, the service replicated has no
//     limit.
//   - naming=peers: a lone founder of replicated has ID and Peers. Of the
//     faults below, dns, grow, rollout and restore then apply.
//
// # Faults
//
// These overlap with each other and with the common faults:
//
//   - dns: lookups of one node or all fail, time out, are stale, or deny
//     the name.
//   - scale-up, scale-down, rollout, move: nodes start, stop, restart in turn,
//     or get a new address.
//   - wipe: a node restarts on an empty disk, mostly at a new address.
//   - replace: a node with a new name starts, and another stops for good.
//   - old-disk: a node restarts on an old copy of its disk, once the others
//     have committed a write without it.
//   - grow, only for replicated and lock: the list of founders, or of Peers, is
//     edited from one node to three.
//   - restore, only for replicated: one backup is restored on one node, on each
//     node as a cluster of one, or on the founders together.
//
// # Checks
//
// The checks are the same for all faults:
//
//   - At most one cluster takes writes. The operator runs an init only while no
//     node has served.
//   - Nothing acknowledged is lost. In the service replicated, the replicas of
//     a cluster apply the same commands, a new command follows all that were
//     acknowledged, and a restored cluster has those from before the backup. In
//     the lock service, each token is new, and above all that were granted
//     before the request. In a store, a transaction on two shards is atomic,
//     and sees all that were acknowledged.
//   - No node ID has two data directories, except on an old copy of a disk.
//   - A node stops only with the error that the manual gives for its situation.
//     The supervisor stops a node with Peers that only an operator could add.
//   - After the faults, exactly the running nodes become the voters (in a
//     placed store, the members), at their current addresses, and all serve.
//     That holds again after scaling down to the founders, and after new nodes
//     are stopped while they join.
//   - In a store, no node keeps reporting a problem after the faults, and
//     causal and eventual keys written from then on survive. So does each
//     earlier causal key whose volume is still in use.
//
// The manual promises no service after the loss of a majority. The supervisor then
// restores a backup after the faults, or empties all disks, and a serving cluster is
// demanded only then. No run recovers a cluster from a survivor.
package named
