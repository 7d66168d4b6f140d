// Package contract checks the ten promises of docs/reference/contract.md
// against any service, for Tenet's own tests. It knows no service by name.
//
// "tenet verify cluster" runs each scenario once for each service, at default
// settings. With --deep, it runs each 20 times at default settings, and 20
// times at drawn ones. "--only cluster/lock" selects a service. This searches
// in one scenario:
//
//	tenet simulate cluster --system lock --runs 20 --set scenario=lasting-faults,tuning=default
//
// With tuning=default, timeouts, limits and the log keep their defaults, with
// two exceptions: log segments have 256 KiB instead of growing to 64 MiB, and a
// host remembers fewer former peers. With tuning=drawn, the seed chooses them,
// as it always does with planned faults.
//
// # Scenarios
//
// A scenario is something that happens to deployments, with its details drawn
// from the seed. It makes demands of the service meanwhile. The service's own
// clients and checker run throughout, inside and outside the nodes, with
// deadlines from 10 ms, and with bursts of calls around each fault.
//
//   - turmoil: short faults, restarts, interrupted starts and power losses,
//     amid an operator's tasks.
//   - lasting-faults: one or two faults that last. A node, region or link is
//     down, a disk hangs or is full, a node is slow or isolated, or a firewall
//     blocks one direction.
//   - deaths: up to two nodes fail for good. A backup follows, unless fixed
//     members have lost a quorum that it needs, and then their removal.
//   - wrong-disk: a restart on an empty, old or foreign disk, or with other
//     settings.
//   - scale-up: more nodes start from the template of the first ones, without
//     Join.
//   - addresses: nodes get new addresses, or move while their names resolve
//     late.
//   - shutdown: nodes stop gracefully, also while another is down, and the
//     others must do without them.
//   - dead-holder: the holder of a lease dies, in an idle cluster or amid
//     tasks.
//   - overload: the application or the disk is the bottleneck, and one client
//     offers ten times the load. A burst and mixed latencies follow.
//   - churn: members and clients are replaced again and again. The setting age
//     makes that last from 10m to 27h.
//   - large-data: 1 MiB is stored, rearranged and moved over links on which a
//     copy takes up to 15 s.
//   - abandoned-calls: calls time out on slow links, for a value of 1 MiB if
//     the service can return one.
//   - operators: membership changes collide, are interrupted, remove two nodes
//     at once, or lose their new nodes.
//   - restore: a backup amid calls, the loss of all nodes, and a restore that
//     is interrupted, and that old clients outlive.
//   - repairs: corruption or lost databases, with a second fault during the
//     repair.
//   - neighbor: a second cluster gets a member's address (neighbor.go). It
//     applies to all services. No seed draws it.
//   - named-neighbor: the same, after both clusters have moved to names. It
//     applies to replicated, persistent, lock, kv, coordinator, kv-cluster and
//     placement.
//   - long-faults: one or two faults that outlast the default timers (long.go).
//     Up to half of the nodes are partitioned, a node is down or paused, all
//     lose power, or a node is lost and then replaced. Only the simulator runs
//     it, and no seed draws it.
//   - named-long-faults: the same in a cluster that is founded with names, and
//     has no operator. It applies where named-neighbor does.
//
// Beside any scenario, up to three second faults and three tasks of an operator
// come at random moments. Such a fault is a crash, a stalled disk, reset
// connections, a firewall, failing DNS, or one kind of connection that loses
// bytes, and lasts up to 3 s. Such a connection between nodes may stay broken,
// so that they must notice. None comes while a lease, a shutdown, an overload,
// a recovery time or a cost is measured, because those bounds leave no room for
// it.
//
// Each scenario ends with the check of service.End. Before its timers run out,
// an idle node must have given back its slots and budgets, and in some runs an
// isolated leader must step down. If a member is dead or refuses its disk, and
// cannot be removed, these two checks are left out, no node is added, and the
// others may report problems.
//
// A scenario does not apply if the service or its log lacks an operation for
// it. No seed draws it then. If --set chooses it, such runs have 0 operations,
// and a search with no other runs is refused. Some scenarios adapt to the
// service or to its settings:
//
//   - With drawn settings, abandoned-calls calls the services bft and counters
//     only from outside, because a node that falls behind may need a snapshot.
//   - The bytes of a call are measured between handoffs. An idle store must
//     reach such a moment within 2 minutes.
//   - If one of 8 concurrent calls takes over half of its deadline, the
//     scenario overload doubles the disk's speed before it measures.
//
// # Further bounds
//
// The manual states the main bound of each promise. Two promises have more:
//
//   - Overload: a call succeeds 2 s after the load ends. At default settings
//     and deadlines of 10 s, so does each call of a burst with 3 s of work, and
//     each call of a light load with mixed latencies. On a link that needs 15 s
//     for one value, small calls succeed 23 s after 32 callers have given up,
//     and a call for that value 15 s later.
//   - Bounded: after 12 replacements, a node has fewer than 12 more goroutines
//     or files. The traffic of 5 idle seconds is at most 3 times as much, plus
//     4 KiB, and the bytes of a call are at most 5 times as many, plus 32 KiB.
//     No map or slice of an idle node has more than twice the elements that it
//     has after a restart, plus 8. Its files list at most 8 former peers, which
//     is the limit in a simulation.
//
// # What the checks leave out
//
//   - No seed gives a scenario sessions=3 together with an outstanding of 1 or
//     4, because "available" does not hold then. Only planned faults check that
//     combination, unless --set fixes both.
//   - For a service that does not run on package replicated, wrong-disk adds no
//     second fault or task while the wrong node runs. With an empty disk, that
//     applies only to its first 3 s. Such faults can silence the peers, and
//     then the node serves.
//   - Where any node may be the leader, service is demanded only of a client
//     that reaches all healthy replicas.
//   - Memory is not counted behind closures, sync.Map or atomic pointers, nor
//     in the fields that keep recent history on purpose (memory.go). It is not
//     counted for placement, after wrong-disk and scale-up, or while a member
//     is dead.
//   - The idle traffic of bft is checked only in runs without a lying node,
//     which can keep the others busy.
//   - The size of the log is checked only with planned faults.
//   - The scenario overload runs only with small values. Appends wait for a
//     whole record of a log rewrite, which it therefore does not show.
//   - kv/server and replicated/hashicorp run only in process, from their own
//     tests. Memory, goroutines and traffic are not counted there.
package contract
