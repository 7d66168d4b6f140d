package server

import (
	"context"
	"fmt"
	"net/http"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// forAdministrators checks the caller of an HTTP handler like that of a backup: by the token
// in the header Authorization, or else by its certificate.
func (s *Server) forAdministrators(next http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := s.checkAdministrator(r); err != nil {
			http.Error(w, status.Convert(err).Message(), http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	}
}

func (s *Server) checkAdministrator(r *http.Request) error {
	client := httpClientOf(r.Context())
	ctx := peer.NewContext(r.Context(), &peer.Peer{Addr: client.remote, AuthInfo: client.identity})
	ctx = metadata.NewIncomingContext(ctx, metadata.Pairs(rpctypes.TokenFieldNameGRPC, r.Header.Get("Authorization")))
	_, err := s.enter(ctx, needKnownAdmin)
	return err
}

// serveFinalize is "tenet node finalize" for a cluster whose peer ports refuse that command.
func (s *Server) serveFinalize(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	if err := s.node.Finalize(ctx); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "the upgrade is final")
}
