// Package monitor serves health checks and metrics of a replicated.Node over
// HTTP, for applications.
//
//	http.Handle("GET /node/", http.StripPrefix("/node", monitor.Handler(node)))
//
// The handler serves four endpoints:
//
//   - /live: the node is running. If this check fails, restart the process.
//   - /ready: the node can serve requests. If this check fails, route clients
//     elsewhere.
//   - /status: the replicated.Status, as JSON.
//   - /metrics: metrics in the Prometheus text format.
//
// The /live and /ready endpoints return 200, or 503 with the reason. Only
// /ready contacts other nodes, to confirm the leader. No endpoint writes to
// disk, and all respond within a second, even while the disk is stalled.
//
// [Figures] exposes the same metrics to other systems. Module
// github.com/tenet-go/tenet/replicated/otel exports them to OpenTelemetry.
package monitor
