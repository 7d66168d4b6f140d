package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/version"
)

// healthCheck is one of the checks of /livez and /readyz.
type healthCheck struct {
	name string
	run  func(context.Context) error
}

// handleHealth adds /version, /health, /livez and /readyz, in etcd's formats.
func (s *Server) handleHealth(mux *http.ServeMux) {
	mux.HandleFunc("GET /version", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, version.Versions{Server: APIVersion, Cluster: APIVersion, Storage: APIVersion})
	})
	mux.HandleFunc("GET /health", func(w http.ResponseWriter, r *http.Request) {
		reason, code := s.unhealthy(r), http.StatusOK
		if reason != "" {
			code = http.StatusServiceUnavailable
		}
		writeJSON(w, code, map[string]string{"health": fmt.Sprint(reason == ""), "reason": reason})
	})
	for path, checks := range map[string][]healthCheck{
		"/livez": {{"serializable_read", s.checkAlive}},
		"/readyz": {
			{"data_corruption", s.checkIntact}, {"serializable_read", s.checkAlive},
			{"linearizable_read", s.checkQuorum}, {"non_learner", s.checkVoter},
		},
	} {
		mux.Handle("GET "+path, healthHandler(checks))
		for _, check := range checks {
			mux.Handle("GET "+path+"/"+check.name, healthHandler([]healthCheck{check}))
		}
	}
}

func writeJSON(w http.ResponseWriter, code int, value any) {
	text, _ := json.Marshal(value) // it has only strings
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_, _ = w.Write(text) // the client is gone
}

// unhealthy returns the reason why /health fails, or "".
func (s *Server) unhealthy(r *http.Request) string {
	query := r.URL.Query()
	node, _ := s.node.Status() // the checks below report a stopped node
	for _, a := range s.alarms(node) {
		// A corrupt member stops, and does not affect the others.
		if (a.Alarm != pb.AlarmType_CORRUPT || s.checkIntact(r.Context()) != nil) && !slices.Contains(query["exclude"], a.Alarm.String()) {
			return "ALARM " + a.Alarm.String()
		}
	}
	// It is no alarm, but a probe that excludes a full store does not want a restart for this.
	if problem := s.fullDisk(node); problem != "" && !slices.Contains(query["exclude"], pb.AlarmType_NOSPACE.String()) {
		return "NOSPACE: " + problem
	}
	check := s.checkQuorum
	if query.Get("serializable") == "true" {
		check = s.checkAlive
	} else if leader, _ := s.node.Leader(); leader == 0 {
		return "RAFT NO LEADER"
	}
	if err := check(r.Context()); err != nil {
		return "RANGE ERROR:" + err.Error()
	}
	return ""
}

func healthHandler(checks []healthCheck) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var report strings.Builder
		query, failed := r.URL.Query(), false
		for _, check := range checks {
			if slices.Contains(query["exclude"], check.name) {
				continue
			}
			if err := check.run(r.Context()); err != nil {
				failed = true
				fmt.Fprintf(&report, "[-]%s failed: %v\n", check.name, err)
			} else {
				fmt.Fprintf(&report, "[+]%s ok\n", check.name)
			}
		}
		if failed {
			http.Error(w, report.String(), http.StatusServiceUnavailable)
			return
		}
		if !query.Has("verbose") {
			report.Reset()
		}
		fmt.Fprintf(w, "%sok\n", &report)
	}
}

// checkAlive reads the local state. It needs no quorum, also after a restart:
// otherwise a liveness probe would kill the members that wait for one.
func (s *Server) checkAlive(context.Context) error {
	s.revision()
	return s.Err()
}

func (s *Server) checkQuorum(ctx context.Context) error {
	ctx, cancel := s.limited(ctx)
	defer cancel()
	if leader, _ := s.node.Leader(); leader == 0 {
		return errors.New("no leader")
	}
	return blame(ctx, s.Ready(ctx))
}

func (s *Server) checkVoter(context.Context) error {
	if node, _ := s.node.Status(); isLearner(node, node.ID) { // checkAlive reports a stopped node
		return errors.New("this member is a learner")
	}
	return nil
}

func (s *Server) checkIntact(context.Context) error {
	if node, _ := s.node.Status(); node.Diverged != 0 || clientRaised(s.meta.Table(), pb.AlarmType_CORRUPT) {
		return errors.New("alarm activated: CORRUPT")
	}
	return nil
}
