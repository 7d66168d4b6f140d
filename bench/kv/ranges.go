package main

import (
	"context"
	"flag"
	"fmt"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

var ranges = flag.Bool("ranges", false, "with -size, send ten concurrent ranges without a limit, and print the server's peak memory")

const rangesHeader = "| store | after | served | refused | peak RSS, MiB |\n|---|---|--:|--:|--:|"

// measureRanges sends concurrent ranges to the server that measureSize has filled.
func measureRanges(ctx context.Context, c *cluster, conn *clientv3.Client, name string) error {
	const clients = 10
	fmt.Printf("| %s | the puts | | | %d |\n", name, c.peak()>>20)
	for _, part := range []struct{ name, end string }{{"all keys", "fill0"}, {"a quarter of the keys", "fill/4"}} {
		var refused atomic.Int64
		err := drive.Share(clients, clients, func(_, _ int) error {
			got, err := conn.Get(ctx, "fill/", clientv3.WithRange(part.end))
			if status.Code(err) == codes.ResourceExhausted {
				refused.Add(1)
				return nil
			} else if err == nil && int64(len(got.Kvs)) != got.Count {
				return fmt.Errorf("a range returned %d of %d keys", len(got.Kvs), got.Count)
			}
			return err
		})
		if err != nil {
			return err
		}
		fmt.Printf("| %s | ranges over %s | %d | %d | %d |\n", name, part.name, clients-refused.Load(), refused.Load(), c.peak()>>20)
	}
	return nil
}
