package coordinator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// State is the state of a transaction in doubt.
type State string

// The states. Only Unvouched and Damaged need an operator, and a Committing
// transaction whose commit stays unconfirmed.
const (
	// Undecided waits for its coordinator, or for the resource of its first branch.
	Undecided State = "undecided"
	// Committing and Aborting are decided, and are retried until they finish.
	Committing State = "committing"
	Aborting   State = "aborting"
	// Unvouched means that the log cannot tell the outcome, as after a lost or
	// restored data directory. The branches keep their locks until Resolve.
	Unvouched State = "unvouched"
	// Damaged means that the transaction is committed, but a resource has lost its
	// branch. It holds no locks, and is reported until Resolve.
	Damaged State = "damaged"
)

// Transaction describes a transaction in doubt.
type Transaction struct {
	ID    string `json:"id"`
	State State  `json:"state"`
	// Reason explains the state, and what an operator can do.
	Reason string `json:"reason"`
	// Branches maps the IDs of the prepared branches to their resources.
	Branches map[string]string `json:"branches,omitempty"`
}

// InDoubt scans the resources, and lists the transactions that have prepared
// branches or an unfinished commit, including those in progress on any node. If a
// resource is down, it returns what it has found and an error.
func (c *Coordinator) InDoubt(ctx context.Context) ([]Transaction, error) {
	s, err := c.confirmedSurvey(ctx)
	if err != nil {
		return nil, err
	}
	return s.list()
}

// confirmedSurvey has a transaction as Unvouched only if two surveys agree. One
// is not atomic, and misses the records that are written during its scan.
func (c *Coordinator) confirmedSurvey(ctx context.Context) (*survey, error) {
	s, err := c.survey(ctx)
	if err != nil {
		return nil, err
	}
	suspected := s.unvouched()
	if len(suspected) == 0 {
		return s, nil
	}
	if s, err = c.survey(ctx); err != nil {
		return nil, err
	}
	for _, id := range s.unvouched() {
		if _, confirmed := slices.BinarySearch(suspected, id); !confirmed {
			delete(s.prepared, id)
		}
	}
	return s, nil
}

func (s *survey) unvouched() (ids []string) {
	for _, f := range s.findings() {
		if f.State == Unvouched {
			ids = append(ids, f.ID)
		}
	}
	return ids
}

func (s *survey) list() ([]Transaction, error) {
	list := []Transaction{}
	for _, f := range s.findings() {
		if f.action == decision.CommitBranches && f.Branches == nil {
			p := s.plan(f.ID, true)
			if doubt := p.gravest(s.doubts); errors.Is(doubt, ErrCommitUnconfirmed) {
				f.Reason = describeUnconfirmed(doubt)
			} else if p.isWholeRecord {
				continue // a commit record that only awaits its confirmation holds no locks
			}
		}
		list = append(list, f.Transaction)
	}
	list = append(list, s.damaged()...)
	var errs []error
	for _, name := range sortedKeys(s.scans) {
		if err := s.scans[name]; err != nil {
			errs = append(errs, fmt.Errorf("coordinator: the list lacks the branches of resource %q: %w", name, err))
		}
	}
	return list, errors.Join(errs...)
}

// Inspect is InDoubt for a stopped application with a local log. It finishes no
// transaction, and changes no file. While the application runs, it fails with
// disk.ErrLocked: use [Coordinator.Handler] then.
func Inspect(ctx context.Context, config Config) ([]Transaction, error) {
	config, err := config.complete()
	if err != nil {
		return nil, err
	}
	if config.Replicated != nil {
		return nil, errors.New("coordinator: one replica may lack decisions: start a majority of the nodes, and query one of them")
	}
	view, err := datadir.Look(config.Dir, config.Folder)
	if err != nil {
		return nil, fmt.Errorf("coordinator: data directory %q: %w", config.Dir, err)
	}
	config.Folder = view
	store, err := openLocal(config, true)
	if err != nil {
		return nil, fmt.Errorf("coordinator: data directory %q: %w", config.Dir, errors.Join(err, view.Close()))
	}
	s := &survey{ledger: store.ledger}
	for id := range s.ledger.incarnations {
		s.ledger.touch(id, kindFence) // in memory, as the next start will
	}
	guardResources(store.rt, config, func(error) {}) // a scan stops nothing
	s.scan(ctx, store.rt, config)
	list, err := s.list()
	return list, errors.Join(err, store.Close(ctx), view.Close())
}

// Resolve commits or aborts a transaction that is Unvouched, or that waits for a
// resource that is down or gone for good. The wrong choice breaks atomicity: see
// Transaction.Reason. Resolve refuses to contradict the log, to interfere with a
// transaction in progress, or to commit one that is Unvouched while its first
// branch is prepared.
//
// The decision is logged first, and also applies to branches that are found later.
// It is safe to repeat the call.
//
// For a transaction that is Damaged, or whose commit is only unconfirmed, commit
// ends the report and changes no data.
func (c *Coordinator) Resolve(ctx context.Context, id string, commit bool) error {
	if c.listener != nil {
		c.listener.Note(tap.Resolving{Txn: id})
	}
	if err := c.resolve(ctx, id, commit); err != nil {
		return fmt.Errorf("coordinator: resolve %q: %w", id, err)
	}
	return nil
}

func (c *Coordinator) resolve(ctx context.Context, id string, commit bool) error {
	s, err := c.confirmedSurvey(ctx)
	if err != nil {
		return err
	}
	if notes := s.losses()[id]; notes != nil {
		if !commit {
			return fmt.Errorf("the transaction is %s: %s", Damaged, describeLoss(notes))
		}
		ctx, cancel := c.bound(ctx, c.config.attemptTimeout())
		defer cancel()
		return c.dismiss(ctx, notes)
	}
	if _, decided := s.ledger.decisions[id]; !decided && s.prepared[id] == nil {
		return errors.New("no such transaction is in doubt: use an ID from the list")
	}
	chosen, opposite := kindAbort, Committing
	if commit {
		chosen, opposite = kindForce, Aborting
	}
	state, reason := s.describe(id, s.evidence(id).Verdict())
	if state == opposite {
		return fmt.Errorf("the transaction is %s: %s", state, reason)
	}
	if s.isDriven(id) {
		return errors.New("the transaction is in progress: wait, or restart its coordinator")
	}
	if commit && state == Unvouched && s.hasFirst(id) {
		return errors.New("no branch has committed, and some may never have been prepared: abort the transaction")
	}
	ctx, cancel := c.bound(ctx, c.config.attemptTimeout())
	defer cancel()
	if err := c.log.write(ctx, s.resolution(chosen, id)); err != nil {
		return fmt.Errorf("%w; list the transactions again", err)
	}
	c.config.Logger.Warn("coordinator: an operator has resolved a transaction", "transaction", id, "commit", commit)
	if _, err := c.finishBranches(ctx, s.plan(id, commit).forced(), &hungResources{}); err != nil {
		return fmt.Errorf("the decision is logged, and will be retried: %w", err)
	}
	return nil
}

// Handler serves InDoubt and Resolve. It has no authentication.
//
// GET returns {"transactions": [...]}, with status 503 and a field "error" if the
// list is incomplete. POST takes the form values id and outcome, which is "commit"
// or "abort". It returns 204, or an error as text.
func (c *Coordinator) Handler() http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method {
		case http.MethodGet:
			c.serveList(w, r)
		case http.MethodPost:
			c.serveResolve(w, r)
		default:
			w.Header().Set("Allow", "GET, POST")
			http.Error(w, "unsupported method: use GET or POST", http.StatusMethodNotAllowed)
		}
	}))
}

func (c *Coordinator) serveList(w http.ResponseWriter, r *http.Request) {
	list, err := c.InDoubt(r.Context())
	body := map[string]any{"transactions": list}
	w.Header().Set("Content-Type", "application/json")
	if err != nil {
		body["error"] = err.Error()
		w.WriteHeader(http.StatusServiceUnavailable)
	}
	_ = json.NewEncoder(w).Encode(body) // it fails only if the client is gone
}

func (c *Coordinator) serveResolve(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 4<<10)
	outcome := r.FormValue("outcome")
	if outcome != "commit" && outcome != "abort" {
		http.Error(w, fmt.Sprintf("invalid outcome %q: use commit or abort", outcome), http.StatusBadRequest)
		return
	}
	if err := c.Resolve(r.Context(), r.FormValue("id"), outcome == "commit"); err != nil {
		http.Error(w, err.Error(), http.StatusConflict)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}
