package faults

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/gomodule/redigo/redis"

	"github.com/tenet-go/tenet/faulttest"
)

// redisClient writes to the primary, and reads from its own node.
type redisClient struct{ primary, own redis.Conn }

func connectRedis(_ context.Context, n *faulttest.Node) (redisClient, error) {
	primary, err := redis.Dial("tcp", "127.0.0.1:"+n.Cluster[0].Port("redis"))
	if err != nil {
		return redisClient{}, err
	}
	own, err := redis.Dial("tcp", "127.0.0.1:"+n.Port("redis"))
	if err != nil {
		return redisClient{}, errors.Join(err, primary.Close())
	}
	return redisClient{primary, own}, nil
}

func (c redisClient) Close() error { return errors.Join(c.primary.Close(), c.own.Close()) }

func (c redisClient) Add(ctx context.Context, key, element int) error {
	_, err := redis.DoContext(c.primary, ctx, "SADD", key, element)
	return err
}

func (c redisClient) Elements(ctx context.Context, key int) ([]int, error) {
	return redis.Ints(redis.DoContext(c.own, ctx, "SMEMBERS", key))
}

func redisServer(n *faulttest.Node) []string {
	line := "redis-server --bind 127.0.0.1 --appendonly yes --appendfsync always --port " + n.Port("redis")
	if n.ID == 1 {
		return strings.Fields(line + " --repl-diskless-sync no")
	}
	return strings.Fields(line + " --replica-serve-stale-data no --replicaof 127.0.0.1 " + n.Cluster[0].ProxyPort("redis"))
}

func TestRedisPrimary(t *testing.T) {
	needServers(t)
	faults := []faulttest.Fault{faulttest.Kill, faulttest.Pause}
	faulttest.Check(t, faulttest.Config{Command: redisServer, Workload: faulttest.Set(connectRedis), Faults: faults})
}
