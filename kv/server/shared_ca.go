package server

import (
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// kubeadm issues the certificates of peers and clients from one CA, so every
// client can use the peer port. That grants nothing extra as long as every
// client has full access anyway. Permissions are checked when the CAs are
// loaded. Auth can be enabled at any time, and is checked here.

const sharedCARemedy = "use a separate CA for peers, or name the peers with --peer-cert-allowed-cn or --peer-cert-allowed-hostname"

// refuseSharedCA returns an error if a member's peer port would bypass Auth.
func (s *Server) refuseSharedCA() error {
	for _, m := range s.node.Members() {
		r, _ := readMember(s.meta.Table(), m.ID)
		if m.ID == s.config.Node.ID {
			s.describeSelf(&r)
		}
		if r.SharedCA {
			return status.Errorf(codes.FailedPrecondition, "clients could bypass authentication through the peer port of member %q, which trusts their CA: %s", r.Name, sharedCARemedy)
		}
	}
	return nil
}

// stopIfAuthEnabled stops a server with a shared CA that finds Auth enabled: it
// was reconfigured, restored or added since.
func (s *Server) stopIfAuthEnabled() {
	if s.rules().Enabled {
		s.fail(errors.New("kv server: authentication is enabled, but clients could bypass it through the peer port, which trusts their CA: " + sharedCARemedy))
		_ = s.node.Close(s.running) // at once, because s.running has ended
	}
}
