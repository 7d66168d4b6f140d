// Package server serves Tenet's key-value store over etcd's v3 API, for
// applications that embed the server. The tenet-kv command runs it standalone.
//
//	s, err := server.Start(ctx, server.Config{Node: node})
//	if err != nil {
//		return err
//	}
//	return s.Wait(ctx)
//
// etcdctl and etcd's clients work unchanged. The client port also serves etcd's
// JSON gateway, health checks and metrics over HTTP.
// [github.com/tenet-go/tenet/kv/server/remote] adapts etcd's client to the
// typed API of package kv.
//
// Without [Permissions] or etcd's Auth, every client has full access. The
// server is a separate module, so that the library does not depend on gRPC.
//
// See [docs/etcd/server.md].
//
// [docs/etcd/server.md]: https://github.com/tenet-go/tenet/blob/main/docs/etcd/server.md
package server
