package server

import (
	"context"
	"net"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// A client port with only the server's certificate encrypts, but admits everybody. That is
// healthy with passwords, which can be set only once the server runs. So the start is not
// refused. Instead, other machines are, for as long as Auth is disabled.

var errNoCredentials = status.Error(codes.PermissionDenied, "this port asks for no credentials, so it serves only loopback: "+
	"run etcdctl auth enable on the server's machine, or require client certificates (flag --client-ca), "+
	"or, if the network is trusted, pass --insecure")

// refusesStrangers reports whether that applies to the port of Listen or Listener. It is called
// before listen. The URLs of Ports follow etcd, whose usual set-ups must keep working.
func (c *Config) refusesStrangers() bool {
	hasOwnPort := c.Listen != "" || c.Listener != nil
	return hasOwnPort && c.TLS != (TLS{}) && c.TLS.CA == "" && !c.Node.Insecure
}

// isStranger reports whether a call has come with TLS from another machine, and must be refused
// while Auth is disabled.
func (s *Server) isStranger(ctx context.Context) bool {
	if !s.refusesStrangers {
		return false
	}
	caller, known := peer.FromContext(ctx)
	if !known || caller.AuthInfo == nil || caller.AuthInfo.AuthType() != "tls" {
		return false // an http:// URL is consent
	}
	address, isTCP := caller.Addr.(*net.TCPAddr)
	return isTCP && !address.IP.IsLoopback()
}
