// Package workload implements the checks of Jepsen's and Maelstrom's workloads,
// for applications that are tested with them. Each check looks for specific
// anomalies rather than for linearizability.
//
//	check, err := workload.New("set-full")
//	verdict, err := check.Run(h, workload.Options{})
//
// [Names] lists the checks, and each has a description. From Jepsen come
// adya-g2, causal-reverse, jepsen-bank, jepsen-counter, jepsen-queue,
// jepsen-set, long-fork, set-full, total-queue and unique-ids. From Maelstrom come
// broadcast, echo, g-counter, g-set, kafka and pn-counter. The source of each
// check describes how it differs from the original.
//
// An operation that a check does not know is an error. Independent keys are
// checked separately, as in jepsen.independent/checker.
//
// Verdicts have no certificate. Instead, the operations of each [Finding] show
// its violation without the rest of the history.
package workload
