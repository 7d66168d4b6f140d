package logs_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func startEtcd(t *testing.T) server {
	address, peer := freeAddress(t), freeAddress(t)
	launch(t, address, fmt.Sprintf("etcd --name one --data-dir data --initial-cluster one=http://%[2]s "+
		"--listen-client-urls http://%[1]s --advertise-client-urls http://%[1]s "+
		"--listen-peer-urls http://%[2]s --initial-advertise-peer-urls http://%[2]s", address, peer))
	connect := func(t *testing.T) store {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, client.Close()) })
		return &etcdStore{ctx: t.Context(), kv: client.KV}
	}
	return server{connect: connect}
}

// etcdStore keeps a counter, a queue or a set in one key, and changes it with an
// optimistic transaction. At readCommitted, a transaction compares no revisions.
type etcdStore struct {
	ctx       context.Context
	kv        clientv3.KV
	level     isolation
	unchanged []clientv3.Cmp
	writes    []clientv3.Op
}

// fetch returns the value of a key, and the condition that the key has not
// changed since.
func (e *etcdStore) fetch(key string) (value any, unchanged clientv3.Cmp, err error) {
	response, err := e.kv.Get(e.ctx, key)
	if err != nil {
		return nil, unchanged, err
	}
	var revision int64
	for _, kv := range response.Kvs {
		value = string(kv.Value)
		revision = kv.ModRevision
	}
	return value, clientv3.Compare(clientv3.ModRevision(key), "=", revision), nil
}

// update replaces a value, and starts over if another client was faster.
func (e *etcdStore) update(key string, change func(old string) string) error {
	for {
		value, unchanged, err := e.fetch(key)
		if err != nil {
			return err
		}
		old, _ := value.(string)
		response, err := e.kv.Txn(e.ctx).If(unchanged).Then(clientv3.OpPut(key, change(old))).Commit()
		if err != nil || response.Succeeded {
			return err
		}
	}
}

func (e *etcdStore) put(key, value string) error {
	_, err := e.kv.Put(e.ctx, key, value)
	return err
}

func (e *etcdStore) get(key string) (any, error) {
	value, _, err := e.fetch(key)
	return value, err
}

func (e *etcdStore) remove(key string) (bool, error) {
	response, err := e.kv.Delete(e.ctx, key)
	return err == nil && response.Deleted > 0, err
}

func (e *etcdStore) increment(key string, by int) (sum int, err error) {
	var malformed error
	err = e.update(key, func(old string) string {
		sum, malformed = strconv.Atoi(cmp.Or(old, "0"))
		sum += by
		return strconv.Itoa(sum)
	})
	return sum, cmp.Or(err, malformed)
}

func (e *etcdStore) push(key, value string) error {
	return e.update(key, func(old string) string { return old + value + " " })
}

func (e *etcdStore) pop(key string) (any, error) {
	var first string
	err := e.update(key, func(old string) (rest string) {
		first, rest, _ = strings.Cut(old, " ")
		return rest
	})
	if first == "" {
		return nil, err
	}
	return first, err
}

func (e *etcdStore) add(key, member string) (isNew bool, err error) {
	err = e.update(key, func(old string) string {
		isNew = !slices.Contains(strings.Fields(old), member)
		if !isNew {
			return old
		}
		return old + member + " "
	})
	return isNew, err
}

func (e *etcdStore) members(key string) ([]string, error) {
	value, err := e.get(key)
	text, _ := value.(string)
	return strings.Fields(text), err
}

func (e *etcdStore) lock(key, owner string) (bool, error) {
	absent := clientv3.Compare(clientv3.CreateRevision(key), "=", 0)
	response, err := e.kv.Txn(e.ctx).If(absent).Then(clientv3.OpPut(key, owner)).Commit()
	return err == nil && response.Succeeded, err
}

func (e *etcdStore) begin(level isolation) error {
	e.level = level
	e.unchanged = nil
	e.writes = nil
	return nil
}

func (e *etcdStore) read(key string) (any, error) {
	value, unchanged, err := e.fetch(key)
	if e.level == serializable {
		e.unchanged = append(e.unchanged, unchanged)
	}
	return value, err
}

func (e *etcdStore) write(key, value string) error {
	e.writes = append(e.writes, clientv3.OpPut(key, value))
	return nil
}

func (e *etcdStore) commit() error {
	response, err := e.kv.Txn(e.ctx).If(e.unchanged...).Then(e.writes...).Commit()
	if err == nil && !response.Succeeded {
		return errConflict
	}
	return err
}

func (e *etcdStore) rollback() error { return nil }
