package server

import (
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

// Monitored returns the node for [monitor.Handler]. Unlike [Server.Node], it also
// reports the problems of the client port's certificates and of a full store.
func (s *Server) Monitored() monitor.Node { return monitored{s.node, s} }

type monitored struct {
	monitor.Node
	server *Server
}

func (m monitored) Status() (replicated.Status, error) {
	status, err := m.Node.Status()
	if err != nil {
		return status, err
	}
	status.Warnings = append(status.Warnings, m.server.certificateProblems()...)
	status.Warnings = append(status.Warnings, m.server.storeProblems(status)...)
	return status, nil
}

// storeProblems does not read the store, which is locked while it loads a snapshot.
func (s *Server) storeProblems(node replicated.Status) (problems []string) {
	for _, a := range s.ownAlarms(node) {
		if a.Alarm == pb.AlarmType_NOSPACE { // the node itself reports a divergence
			problems = append(problems, fmt.Sprintf("member %x has rejected a write because the store is full: "+
				"delete keys or raise its limit, then run etcdctl alarm disarm", a.MemberID))
		}
	}
	for _, alarm := range []pb.AlarmType{pb.AlarmType_NOSPACE, pb.AlarmType_CORRUPT} {
		if clientRaised(s.meta.Table(), alarm) {
			problems = append(problems, fmt.Sprintf("a client has raised the alarm %v, which stops writes: run etcdctl alarm disarm", alarm))
		}
	}
	return problems
}
