package transport

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Reason is the cause of a refused connection. A [RefusedError] matches its
// Reason with errors.Is.
type Reason uint8

// The reasons.
const (
	// NoCommonVersion means that the two ends share no protocol version, as
	// when one of them runs a release before release 7.
	NoCommonVersion Reason = iota + 1
	// OtherCluster means that the two ends have different cluster names.
	OtherCluster
	// OtherNode means that the address belongs to an unexpected node.
	OtherNode
	// UnknownNode means that the node is not among the peers.
	UnknownNode
	// SecondProcess means that a process with the same node ID and a different
	// data directory is already connected.
	SecondProcess
	// Busy means that an earlier connection of the node is still being handled,
	// or that there are too many clients.
	Busy
	// NotANode means that a node of release 7 has missed its TLS.NodeName in the certificate.
	NotANode
	// OtherOrigin means that the nodes started from different backups or
	// recoveries.
	OtherOrigin
	// NotAdmitted means that Config.Admit rejected the node's data directory.
	NotAdmitted
	// OtherSettings means that the nodes have different settings.
	OtherSettings
	// WrongRole means that the certificate lacks the required role. See
	// [TLS].
	WrongRole
	// OtherClusterID means that the nodes are of two clusters with one name.
	OtherClusterID
	// NoCluster means that the node is empty, and waits for its cluster.
	NoCluster
)

// mayShowOtherCluster reports whether a peer may have been refused because it belongs to
// another cluster with the same name.
func (r Reason) mayShowOtherCluster() bool {
	return slices.Contains([]Reason{NoCommonVersion, OtherNode, OtherOrigin, OtherSettings, OtherClusterID, NoCluster}, r)
}

func (r Reason) Error() string {
	switch r {
	case NoCommonVersion:
		return "no common version"
	case OtherCluster:
		return "another cluster"
	case OtherNode:
		return "another node"
	case UnknownNode:
		return "an unknown node"
	case SecondProcess:
		return "a second process with the same node ID"
	case Busy:
		return "an earlier connection is still being handled"
	case NotANode:
		return "a certificate that is not a node's"
	case OtherOrigin:
		return "data of another origin"
	case NotAdmitted:
		return "not the data directory of this node"
	case OtherSettings:
		return "other settings"
	case WrongRole:
		return "not permitted"
	case OtherClusterID:
		return "another cluster with the same name"
	case NoCluster:
		return "an empty node"
	}
	return fmt.Sprintf("reason %d", uint8(r))
}

// RefusedError reports that a connection was rejected during the handshake.
type RefusedError struct {
	Reason Reason
	// Detail describes the mismatch.
	Detail string
}

func (e *RefusedError) Error() string {
	return fmt.Sprintf("refused: %v: %s", e.Reason, e.Detail)
}

// Unwrap returns the reason.
func (e *RefusedError) Unwrap() error { return e.Reason }

func refuse(r Reason, format string, args ...any) *RefusedError {
	return &RefusedError{r, fmt.Sprintf(format, args...)}
}

// refuseCluster is for a node that responds with another cluster name.
func refuseCluster(found, expected string) *RefusedError {
	return refuse(OtherCluster, "the node at the other end belongs to cluster %q, not %q", found, expected)
}

// refuseOrigin is for two nodes whose data do not belong together.
func refuseOrigin(a machine.NodeID, originOfA string, b machine.NodeID, originOfB string) *RefusedError {
	return refuse(OtherOrigin, "node %d %s, node %d %s. All nodes of a cluster must be restored from the same backup",
		a, beginning(originOfA), b, beginning(originOfB))
}

func beginning(origin string) string {
	if origin == "" {
		return "started empty"
	}
	return fmt.Sprintf("started from the backup or recovery %.40q", origin)
}

// refusals logs refused connections: once an hour for each host, node and kind
// of error, because a refused end tries again.
type refusals struct {
	rt     *sched.Scheduler
	mu     sync.Mutex
	logged map[refusal]time.Time
}

type refusal struct {
	host   string
	node   machine.NodeID
	reason Reason // 0 for errors of other kinds
}

const (
	quiet       = time.Hour
	maxRefusals = 1000
)

func (r *refusals) report(log *slog.Logger, host string, node machine.NodeID, err error) {
	key := refusal{host: host, node: node}
	var refused *RefusedError
	if errors.As(err, &refused) {
		key.reason = refused.Reason
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	last, known := r.logged[key]
	if known && r.rt.Since(last) < quiet {
		return
	}
	if r.logged == nil || len(r.logged) >= maxRefusals {
		r.logged = map[refusal]time.Time{}
	}
	r.logged[key] = r.rt.Now()
	log.Warn("transport: rejected a connection", "from", host, "node", node, "error", err)
}
