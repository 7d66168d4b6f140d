package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// The leases have the IDs 1 to leaseCount.
const leaseCount, leaseTTL = 6000, 3600

func leaseClient(c connection) pb.LeaseClient { return pb.NewLeaseClient(c.api().ActiveConnection()) }

func grantAll(ctx context.Context, conns []connection) error {
	return drive.Share(128, leaseCount, func(_, i int) error {
		_, err := leaseClient(conns[i%len(conns)]).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(1 + i), TTL: leaseTTL})
		return err
	})
}

// renewOnce opens a stream for one renewal.
func renewOnce(ctx context.Context, c connection, n int) error {
	_, err := c.api().KeepAliveOnce(ctx, clientv3.LeaseID(1+n%leaseCount))
	return err
}

// renewStreamed renews all leases in rounds. Each connection sends the renewals of
// its share on one stream without waiting, as KeepAlive of etcd's client does.
func renewStreamed(ctx context.Context, conns []connection) (_ sample, err error) {
	began, latencies, share := time.Now(), make([][]time.Duration, len(conns)), leaseCount/len(conns)
	for err == nil && (latencies[0] == nil || time.Since(began) < *duration) {
		err = drive.Together(ctx, len(conns), func(ctx context.Context, i int) error {
			stream, err := leaseClient(conns[i]).LeaseKeepAlive(ctx)
			sent := time.Now()
			for n := 0; n < share && err == nil; n++ {
				err = stream.Send(&pb.LeaseKeepAliveRequest{ID: int64(1 + i*share + n)})
			}
			for n := 0; n < share && err == nil; n++ {
				var r *pb.LeaseKeepAliveResponse
				if r, err = stream.Recv(); err == nil && r.TTL != leaseTTL {
					err = fmt.Errorf("lease %d has a TTL of %d, expected %d", r.ID, r.TTL, leaseTTL)
				}
				latencies[i] = append(latencies[i], time.Since(sent))
			}
			return err
		})
	}
	return sample{took: time.Since(began), latencies: slices.Concat(latencies...)}, err
}
