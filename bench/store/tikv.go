//go:build peers

package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/log"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/testutils"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
	"go.uber.org/zap"
)

func init() { peerBanks[1] = []bankKind{{"TiKV's client and mock, 2 regions", startTiKV}} }

// mock is TiKV's client on its mock: one store in memory, called without gRPC.
type mock struct{ *tikv.KVStore }

func startTiKV(context.Context, string) (bank, error) {
	log.ReplaceGlobals(zap.NewNop(), &log.ZapProperties{Level: zap.NewAtomicLevel()})
	client, cluster, pd, err := testutils.NewMockTiKV("", nil)
	if err != nil {
		return nil, err
	}
	testutils.BootstrapWithMultiRegions(cluster, []byte(split))
	store, err := tikv.NewTestTiKVStore(byKeys{client}, pd, nil, nil, 0)
	return mock{store}, err
}

// update is an optimistic transaction, which is the client's default. It writes
// all that it reads, so snapshot isolation makes it serializable.
func (m mock) update(ctx context.Context, keys [2]string, change func([2]string) [2]string) (tries int, err error) {
	for tries = 1; ; tries++ {
		err = m.try(ctx, keys, change)
		if _, retry := errors.AsType[*tikverr.ErrRetryable](err); !retry && !tikverr.IsErrWriteConflict(err) {
			return tries, err
		}
	}
}

func (m mock) try(ctx context.Context, keys [2]string, change func([2]string) [2]string) error {
	t, err := m.Begin()
	if err != nil {
		return err
	}
	a, b := []byte(keys[0]), []byte(keys[1])
	old, err := t.BatchGet(ctx, [][]byte{a, b})
	if err == nil {
		values := change([2]string{string(old[keys[0]].Value), string(old[keys[1]].Value)})
		err = errors.Join(t.Set(a, []byte(values[0])), t.Set(b, []byte(values[1])))
	}
	if err != nil {
		return errors.Join(err, t.Rollback())
	}
	return t.Commit(ctx)
}

// byKeys resolves only the locks whose keys a request names, as TiKV does. The
// mock scans the whole region for them, which would take most of the time.
type byKeys struct{ tikv.Client }

func (c byKeys) SendRequest(ctx context.Context, address string, r *tikvrpc.Request, timeout time.Duration) (*tikvrpc.Response, error) {
	if r.Type != tikvrpc.CmdResolveLock || len(r.ResolveLock().Keys) == 0 {
		return c.Client.SendRequest(ctx, address, r, timeout)
	}
	locks := r.ResolveLock()
	instead := tikvrpc.NewRequest(tikvrpc.CmdCommit, &kvrpcpb.CommitRequest{Keys: locks.Keys, StartVersion: locks.StartVersion, CommitVersion: locks.CommitVersion}, r.Context)
	if locks.CommitVersion == 0 {
		instead = tikvrpc.NewRequest(tikvrpc.CmdBatchRollback, &kvrpcpb.BatchRollbackRequest{Keys: locks.Keys, StartVersion: locks.StartVersion}, r.Context)
	}
	answer, err := c.Client.SendRequest(ctx, address, instead, timeout)
	if err != nil {
		return nil, err
	}
	switch a := answer.Resp.(type) {
	case *kvrpcpb.CommitResponse:
		return &tikvrpc.Response{Resp: &kvrpcpb.ResolveLockResponse{RegionError: a.RegionError, Error: a.Error}}, nil
	case *kvrpcpb.BatchRollbackResponse:
		return &tikvrpc.Response{Resp: &kvrpcpb.ResolveLockResponse{RegionError: a.RegionError, Error: a.Error}}, nil
	}
	return nil, fmt.Errorf("the mock answers %v with a %T", instead.Type, answer.Resp)
}
