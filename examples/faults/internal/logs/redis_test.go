package logs_test

import (
	"errors"
	"net"
	"testing"

	"github.com/gomodule/redigo/redis"
	"github.com/stretchr/testify/require"
)

func startRedis(t *testing.T) server {
	primary, replica := launchRedis(t), launchRedis(t)
	host, port, err := net.SplitHostPort(primary)
	require.NoError(t, err)

	// The replica is promoted while it lags, as after a failover. So it also serves
	// the pops of a queue, and locks.
	freeze := func(t *testing.T) store {
		r := dialRedis(t, replica)
		require.NoError(t, r.do("REPLICAOF", host, port))
		catchUp(t, dialRedis(t, primary), r)
		require.NoError(t, r.do("REPLICAOF", "NO", "ONE"))
		return r
	}
	return server{connect: func(t *testing.T) store { return dialRedis(t, primary) }, freeze: freeze}
}

func launchRedis(t *testing.T) (address string) {
	address = freeAddress(t)
	host, port, err := net.SplitHostPort(address)
	require.NoError(t, err)
	// A diskless sync waits 5 s for further replicas.
	launch(t, address, "redis-server --repl-diskless-sync no --bind "+host+" --port "+port)
	return address
}

// redisStore runs transactions with WATCH and MULTI. At readCommitted, it leaves
// out WATCH.
type redisStore struct {
	conn   redis.Conn
	level  isolation
	writes [][2]string
}

func dialRedis(t *testing.T, address string) *redisStore {
	conn, err := redis.Dial("tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, conn.Close()) })
	return &redisStore{conn: conn}
}

func (r *redisStore) do(command string, args ...any) error {
	_, err := r.conn.Do(command, args...)
	return err
}

func (r *redisStore) text(command, key string) (any, error) {
	text, err := redis.String(r.conn.Do(command, key))
	if errors.Is(err, redis.ErrNil) {
		return nil, nil
	}
	return text, err
}

func (r *redisStore) put(key, value string) error     { return r.do("SET", key, value) }
func (r *redisStore) get(key string) (any, error)     { return r.text("GET", key) }
func (r *redisStore) remove(key string) (bool, error) { return redis.Bool(r.conn.Do("DEL", key)) }
func (r *redisStore) push(key, value string) error    { return r.do("RPUSH", key, value) }
func (r *redisStore) pop(key string) (any, error)     { return r.text("LPOP", key) }

func (r *redisStore) increment(key string, by int) (int, error) {
	return redis.Int(r.conn.Do("INCRBY", key, by))
}

func (r *redisStore) add(key, member string) (bool, error) {
	return redis.Bool(r.conn.Do("SADD", key, member))
}

func (r *redisStore) members(key string) ([]string, error) {
	return redis.Strings(r.conn.Do("SMEMBERS", key))
}

func (r *redisStore) lock(key, owner string) (bool, error) {
	return redis.Bool(r.conn.Do("SETNX", key, owner))
}

func (r *redisStore) begin(level isolation) error {
	r.level = level
	r.writes = nil
	return nil
}

func (r *redisStore) read(key string) (any, error) {
	if r.level == serializable {
		if err := r.do("WATCH", key); err != nil {
			return nil, err
		}
	}
	return r.get(key)
}

func (r *redisStore) write(key, value string) error {
	r.writes = append(r.writes, [2]string{key, value})
	return nil
}

func (r *redisStore) commit() error {
	if err := r.do("MULTI"); err != nil {
		return err
	}
	for _, w := range r.writes {
		if err := r.put(w[0], w[1]); err != nil {
			return err
		}
	}
	replies, err := r.conn.Do("EXEC")
	if err == nil && replies == nil {
		return errConflict
	}
	return err
}

func (r *redisStore) rollback() error { return r.do("UNWATCH") }
