package coordinator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/replicated"
)

// Resource is a participant in transactions, such as a database. A branch is its
// part of one transaction. The methods are called concurrently, and must return
// when their context ends. Errors of all but Prepare are retried. A panic in Commit or
// Abort stops the coordinator, and one in another method counts as an error.
//
// A panic in CommitWithReceipt counts as one in Commit. After such a stop, the
// next start finishes the transaction. Other panics are logged. One in Prepare
// or Unchanged aborts the transaction. After one in Recover, the resource
// counts as unavailable. After one in Receipt, the log gets no receipt. One in
// Markers or DeleteMarkers is a problem in [Coordinator.Health], and is
// retried.
//
// Health names a call that ignores the end of its context, from 5 s after its
// timeout. Run still returns at its deadline. A blocked Recover holds up
// recovery, and a blocked Markers or DeleteMarkers leaves the markers in place.
// Shutdown and Close name those three too.
//
// A resource that can forget a prepared branch without changes, as MySQL does,
// needs one more method, which may be called before Prepare. It must return
// true only if the branch has no changes.
//
//	Unchanged(ctx context.Context, branch string) bool
//
// A resource may need evidence from the prepare to tell the outcome of a branch
// that is gone. The coordinator calls Receipt after Prepare, and logs up to 255
// bytes with the commit record. Recovery then calls CommitWithReceipt instead of
// Commit. An empty or longer receipt is not logged.
//
//	Receipt(branch string) string
//	CommitWithReceipt(ctx context.Context, branch, receipt string) error
//
// A resource may write a marker in each branch, as evidence of its commit. Every
// second, the coordinator lists some committed markers whose branch IDs have a
// prefix, and deletes those that it no longer needs.
//
//	Markers(ctx context.Context, prefix string) (branches []string, err error)
//	DeleteMarkers(ctx context.Context, branches []string) error
//
// If such a resource can also work without markers, it tells which it does. That
// method must neither block nor panic.
//
//	UsesMarkers() bool
type Resource interface {
	// Prepare makes a branch durable, so that it can commit even after a crash.
	// It is called at most once for a branch. An error aborts the transaction.
	Prepare(ctx context.Context, branch string) error
	// Commit durably commits a prepared branch, which another process may have
	// prepared. The call is repeated after a crash, so it returns nil if the branch
	// has committed before, once that commit is durable. It returns [ErrBranchLost]
	// if the branch is known to be gone without a commit. A resource that cannot
	// tell the two apart returns [ErrCommitAssumed] or [ErrCommitUnconfirmed] if the
	// branch does not exist. With nil, the coordinator forgets the decision.
	Commit(ctx context.Context, branch string) error
	// Abort rolls back a branch, prepared or not. It returns nil if the branch
	// does not exist.
	Abort(ctx context.Context, branch string) error
	// Recover lists all prepared branches. It may include those of other
	// applications, and those of other resources if Commit and Abort can finish them.
	Recover(ctx context.Context) ([]string, error)
}

// Config configures a coordinator. It needs Dir and Resources.
type Config struct {
	// Dir is the data directory. It is created if it does not exist.
	Dir string
	// Name distinguishes applications that share a resource. Branches of another
	// log are never touched. With the same Name they are reported as Unvouched,
	// because that log may be a lost predecessor of this one.
	Name string
	// Resources has 1 to 256 resources, by names of 1 to 255 bytes. A name must
	// mean the same data on all nodes and across restarts. Otherwise a branch
	// that is still prepared is taken for committed.
	Resources map[string]Resource
	// Timeout limits each call of Run, and so ends deadlocks across resources.
	// The default is 10 s. Each attempt to commit or abort a branch may take that
	// long too, but at least 10 s. Resource.Recover may take half of that.
	Timeout time.Duration
	// Replicated, if not nil, replicates the log. Every node runs transactions,
	// and finishes those of a node that has been silent for 5 s. Its Dir, Folder
	// and Logger default to those of this Config.
	Replicated *replicated.Config
	// Logger receives log messages. The default is slog.Default().
	Logger *slog.Logger
	// Folder replaces Dir if it is not nil.
	Folder disk.Folder
}

const (
	maxResources    = 256 // a branch ID has one byte for the index
	maxResourceName = 255
	defaultTimeout  = 10 * time.Second
)

// complete validates the configuration, and fills in the defaults.
func (c Config) complete() (Config, error) {
	if c.Replicated != nil {
		r := *c.Replicated
		r.Dir, r.Folder, r.Logger = cmp.Or(r.Dir, c.Dir), cmp.Or(r.Folder, c.Folder), cmp.Or(r.Logger, c.Logger)
		r.Application = cmp.Or(r.Application, "twopc/coordinator")
		c.Replicated, c.Dir, c.Folder = &r, r.Dir, r.Folder
	}
	c.Resources = maps.Clone(c.Resources)
	c.Timeout = cmp.Or(c.Timeout, defaultTimeout)
	c.Logger = cmp.Or(c.Logger, slog.Default())

	var wrong []error
	if c.Dir == "" && c.Folder == nil {
		wrong = append(wrong, errors.New("no data directory: set Dir"))
	}
	if c.Timeout < 0 {
		wrong = append(wrong, fmt.Errorf("negative Timeout %v: use 0 for the default", c.Timeout))
	}
	if n := len(c.Resources); n == 0 || n > maxResources {
		wrong = append(wrong, fmt.Errorf("%d Resources: configure 1 to %d", n, maxResources))
	}
	for _, name := range c.names() {
		if name == "" || len(name) > maxResourceName {
			wrong = append(wrong, fmt.Errorf("invalid resource name %q: use 1 to %d bytes", name, maxResourceName))
		}
		if c.Resources[name] == nil {
			wrong = append(wrong, fmt.Errorf("resource %q is nil", name))
		}
	}
	if len(wrong) > 0 {
		return c, fmt.Errorf("coordinator: configuration: %w", errors.Join(wrong...))
	}
	return c, nil
}

// attemptTimeout limits a commit or abort. With a Timeout that is too short to
// reconnect to a resource, its branches would otherwise stay prepared for good.
func (c Config) attemptTimeout() time.Duration { return max(c.Timeout, defaultTimeout) }

func (c Config) names() []string { return sortedKeys(c.Resources) }

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
