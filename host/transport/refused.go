package transport

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Reason is why a connection was refused. errors.Is finds it in a
// [RefusedError].
type Reason uint8

// The reasons.
const (
	// NoCommonVersion is for programs whose versions are too far apart.
	NoCommonVersion Reason = iota + 1
	// OtherCluster is for nodes and clients of another cluster.
	OtherCluster
	// OtherNode is for an address that belongs to another node than expected.
	OtherNode
	// UnknownNode is for a node that is not among the peers.
	UnknownNode
	// SecondProcess is for a node id under which another process is connected,
	// which has another data folder.
	SecondProcess
	// Busy is for a node whose earlier connection is still being handled.
	Busy
	// NotANode is for a certificate that is not a node's.
	NotANode
	// OtherOrigin is for a node whose data began from another backup or recovery.
	OtherOrigin
	// NotAdmitted is for a data folder that Config.Admit refuses.
	NotAdmitted
	// OtherSettings is for a node with other Config.Settings.
	OtherSettings
	// WrongRole is for a certificate without the needed role, see [TLS.Roles].
	WrongRole
)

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
		return "a second process with the same node id"
	case Busy:
		return "an earlier connection is still being handled"
	case NotANode:
		return "a certificate that is not a node's"
	case OtherOrigin:
		return "data of another origin"
	case NotAdmitted:
		return "not the data folder of this node"
	case OtherSettings:
		return "other settings"
	case WrongRole:
		return "a certificate without the needed role"
	}
	return fmt.Sprintf("reason %d", uint8(r))
}

// RefusedError says that the two ends of a connection do not belong together.
type RefusedError struct {
	Reason Reason
	// Detail names what both ends said.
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

// refuseOrigin is for two nodes whose data do not belong together.
func refuseOrigin(a machine.NodeID, originOfA string, b machine.NodeID, originOfB string) *RefusedError {
	return refuse(OtherOrigin, "node %d %s, node %d %s. All nodes of a cluster must begin from the same backup",
		a, beginning(originOfA), b, beginning(originOfB))
}

func beginning(origin string) string {
	if origin == "" {
		return "began with nothing"
	}
	return fmt.Sprintf("began from the backup or recovery %.40q", origin)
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
	log.Warn("transport: a connection was not taken", "from", host, "node", node, "error", err)
}
