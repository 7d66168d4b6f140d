// Package monitor serves health checks and metrics of a node of any service over
// HTTP, for applications.
//
//	http.Handle("GET /node/", http.StripPrefix("/node", monitor.Handler(node)))
//	http.Handle("GET /likes/", http.StripPrefix("/likes", monitor.Handler(monitor.Of(counter))))
//
// The handler serves five endpoints:
//
//   - /live: the node is running. If this check fails, restart the process.
//   - /ready: the node can serve requests. If this check fails, route clients
//     elsewhere.
//   - /problems: what needs an operator's attention, one line each.
//   - /status: the replicated.Status or host.Health, as JSON.
//   - /metrics: metrics in the Prometheus text format.
//
// The /live and /ready endpoints return 200, or 503 with the reason. Of a
// replicated.Node, only /ready contacts other nodes; of a [Service], all but /live
// may. No endpoint writes to disk, and all respond within 1.5 s, even while the
// disk is stalled.
//
// [Figures] and [Collect] expose the same metrics to other systems. Module
// github.com/tenet-go/tenet/replicated/otel exports them to OpenTelemetry.
package monitor
