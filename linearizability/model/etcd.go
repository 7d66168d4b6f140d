package model

import (
	"fmt"
	"math"
	"sync"

	"github.com/tenet-go/tenet/linearizability/history"
)

// etcd is the part of etcd that its robustness tests record: ranges,
// transactions of puts and deletes under conditions on revisions and versions,
// leases, and compaction.
//
// Operations hold maps with string keys. Fields that are zero or empty may be
// left out.
//
//	range        {"key" K, "end" E, "limit" N, "keys-only" BOOLEAN, "revision" R}
//	             -> {"revision" R, "kvs" [[K V MOD-REVISION VERSION] ...], "count" N}
//	txn          {"if" [[K "mod" R] [K "version" N] ...], "then" [OP ...], "else" [OP ...]}
//	             -> {"revision" R, "failed" BOOLEAN, "results" [{...} ...]}
//	             OP is ["range" {...}], ["put" K V], ["put" K V LEASE] or ["delete" K]; the results
//	             hold "kvs" and "count" of a range, or the number "deleted"
//	leaseGrant   {"lease" ID}  -> {"revision" R}
//	leaseRevoke  {"lease" ID}  -> {"revision" R}
//	compact      {"revision" R}  -> {}
//	defragment   anything  -> anything; it does not use the data
//
// Keys are strings. Values are strings or, for long ones, integer hashes of
// them. Any operation may return {"client-error" TEXT}, which compact does if
// it is refused. It may also return {"persisted" true}, with or without a
// "revision": the response was lost, but the operation is known to have taken
// effect. An entry without a VERSION matches any version.
//
// Only the model that InferInit returns checks results read at an old revision,
// and only if that revision is not older than the recording.
type etcd struct {
	start *etcdStart // nil for an empty store
	past  etcdPast
	*etcdParser
}

// etcdParser holds the parsed requests and responses.
type etcdParser struct {
	requests  memo[*etcdRequest]
	responses memo[*etcdResponse]
}

const etcdExpects = "range, txn, leaseGrant, leaseRevoke, compact or defragment"

// Codes of etcd's actions.
const (
	etcdRange Op = iota + 1
	etcdTxn
	etcdLeaseGrant
	etcdLeaseRevoke
	etcdCompact
	etcdDefragment
)

// etcdNames are the names of the functions in etcd's own records.
var etcdNames = [...]string{"", "range", "txn", "leaseGrant", "leaseRevoke", "compact", "defragment"}

var etcdVerbs = verbs{
	"range": etcdRange, "txn": etcdTxn, "lease-grant": etcdLeaseGrant, "lease-revoke": etcdLeaseRevoke,
	"leaseGrant": etcdLeaseGrant, "leaseRevoke": etcdLeaseRevoke,
	"compact": etcdCompact, "defragment": etcdDefragment,
}

func newEtcd(Options) Model { return &etcd{etcdParser: &etcdParser{}} }

func (m *etcd) Name() string { return "etcd" }

// Init returns the store with which the recording begins. If that is an empty
// store its revision is 1, as in etcd. Revision 0 can be compacted, once.
func (m *etcd) Init() State {
	s := m.initial()
	s.evaluatePast()
	return s
}

func (m *etcd) initial() *etcdState {
	if s := m.start; s != nil {
		return &etcdState{model: m, revision: s.revision, compacted: s.compacted, keys: s.keys, leases: s.leases}
	}
	return &etcdState{model: m, revision: 1, compacted: -1}
}

func (m *etcd) Shape() Shape { return Revisions }

func (m *etcd) Decode(op *history.Operation) (Action, error) {
	verb, err := etcdVerbs.find(op.F, etcdExpects)
	if err != nil || verb == etcdDefragment || op.Status == history.Fail {
		return Action{}, err
	}
	a := Action{Op: Other, Code: uint8(verb), Known: op.Status == history.OK, A: op.Input}
	request, err := m.request(a)
	if err != nil {
		return Action{}, err
	}
	a.ReadOnly = request.readOnly()
	if !a.Known {
		if a.ReadOnly {
			return Action{}, nil
		}
		return a, nil
	}
	a.B = op.Output
	_, err = m.response(a)
	return a, err
}

// request returns the request of an action.
func (m *etcd) request(a Action) (*etcdRequest, error) {
	// The meaning of a value depends on the function to which it is passed.
	return m.requests.get(etcdKey{a.A, a.Code}, func() (*etcdRequest, error) { return parseEtcdRequest(Op(a.Code), a.A) })
}

func (m *etcd) response(a Action) (*etcdResponse, error) {
	return m.responses.get(etcdKey{a.B, 0}, func() (*etcdResponse, error) { return parseEtcdResponse(a.B) })
}

func (m *etcd) Describe(a Action) string {
	if a.Op != Other || int(a.Code) >= len(etcdNames) {
		return "nothing"
	}
	name := etcdNames[a.Code]
	if !a.Known {
		return name + " " + clip(a.A)
	}
	return fmt.Sprintf("%s %s -> %s", name, clip(a.A), clip(a.B))
}

type etcdKey struct {
	value history.Value
	code  uint8
}

// memo keeps the results of a pure function, so that Step does not parse a
// value twice.
type memo[T any] struct {
	mu    sync.RWMutex
	known map[etcdKey]T
}

func (c *memo[T]) get(key etcdKey, parse func() (T, error)) (T, error) {
	c.mu.RLock()
	found, ok := c.known[key]
	c.mu.RUnlock()
	if ok {
		return found, nil
	}
	parsed, err := parse()
	if err != nil {
		return parsed, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known == nil {
		c.known = map[etcdKey]T{}
	}
	if first, ok := c.known[key]; ok {
		return first, nil
	}
	c.known[key] = parsed
	return parsed, nil
}

// noRevision marks responses whose revision says nothing about the order of
// operations.
const noRevision = math.MinInt64

// noVersion marks an entry whose version was not recorded.
const noVersion = math.MinInt64
