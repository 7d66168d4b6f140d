package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// storeView is what the nodes of a kv/cluster report.
type storeView struct {
	// Status is that with the newest map, and nil if no such node has responded.
	*cluster.Status
	byAddress map[string]*cluster.Status
	byID      map[machine.NodeID]*cluster.Status
}

// askStore fetches the status of some nodes, and of the members that they name.
func askStore(ctx context.Context, addresses []string, c replicated.ClientConfig) *storeView {
	v := &storeView{byAddress: map[string]*cluster.Status{}, byID: map[machine.NodeID]*cluster.Status{}}
	guard := c.Guard(private.Key{}, addresses, nil)
	var mu sync.Mutex
	var asking sync.WaitGroup
	var ask func(address string) // mu is held
	ask = func(address string) {
		if _, asked := v.byAddress[address]; asked {
			return
		}
		v.byAddress[address] = nil
		asking.Go(func() {
			conn, err := guard.Dial(ctx, address, pinning.Kind)
			if err != nil {
				return // it may be a node of another store
			}
			conn.Close()
			s, err := cluster.FetchStatus(ctx, address, c)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			if v.byAddress[address], v.byID[s.ID] = &s, &s; v.Status == nil || s.MapVersion > v.MapVersion || len(v.Members) == 0 {
				v.Status = &s
			}
			for id, address := range s.Members {
				if v.byID[id] == nil {
					ask(address)
				}
			}
		})
	}
	mu.Lock()
	for _, address := range addresses {
		ask(address)
	}
	mu.Unlock()
	asking.Wait()
	return v
}

// replicas returns the replicas of a shard that have responded, any leader first.
func (v *storeView) replicas(number int) (all []cluster.ReplicaStatus) {
	for _, id := range slices.Sorted(maps.Keys(v.byID)) {
		for _, r := range v.byID[id].Replicas {
			if r.Shard == number && r.Leader == id {
				all = slices.Insert(all, 0, r)
			} else if r.Shard == number {
				r.Leader = 0 // only a node's word about itself counts
				all = append(all, r)
			}
		}
	}
	return all
}

func (v *storeView) writeNodes(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tADDRESS\tREGION\tZONE\tREPLICAS\tLEADERS\tKEYS\tBYTES")
	for _, id := range v.Members.IDs() {
		s := v.byID[id]
		if s == nil {
			fmt.Fprintf(table, "%d\t%s\t?\t?\t?\t?\t?\tno response\n", id, v.Members[id])
			continue
		}
		var replicas, leaders, keys, bytes uint64
		for _, r := range s.Replicas {
			if r.Shard == 0 && v.MapVersion > 0 && r.Keys == 0 { // the map's group
				continue
			}
			if replicas, keys, bytes = replicas+1, keys+uint64(r.Keys), bytes+r.Bytes; r.Leader == id {
				leaders++
			}
		}
		fmt.Fprintf(table, "%d\t%s\t%s\t%s\t%d\t%d\t%d\t%d\n", id, v.Members[id], cmp.Or(s.Region, "-"), cmp.Or(s.Zone, "-"), replicas, leaders, keys, bytes)
	}
	return table.Flush()
}

func (v *storeView) writeShards(w io.Writer) error {
	if v.Status == nil {
		return errors.New("no node has sent its map")
	}
	var problems []string
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SHARD\tSTART\tNODES\tLEADER\tPHASE\tKEYS\tBYTES")
	for _, sh := range v.Shards {
		replicas := v.replicas(sh.Number)
		r := append(replicas, cluster.ReplicaStatus{Phase: "?"})[0]
		leader, nodes := "?", strings.ReplaceAll(strings.Trim(fmt.Sprint(sh.Nodes), "[]"), " ", ",")
		if r.Leader != 0 {
			leader = fmt.Sprint(r.Leader)
		}
		fmt.Fprintf(table, "%d\t%q\t%s\t%s\t%s\t%d\t%d\n", sh.Number, sh.Start, nodes, leader, r.Phase, r.Keys, r.Bytes)
		if 2*len(replicas) <= len(sh.Nodes) {
			problems = append(problems, fmt.Sprintf("shard %d: %d of %d replicas respond: restart the others, or restore a backup if they are lost for good\n",
				sh.Number, len(replicas), len(sh.Nodes)))
		}
	}
	err := table.Flush()
	if v.MapVersion > 0 {
		fmt.Fprintf(w, "map version %d, replication factor %d, handoffs in progress: %d\n", v.MapVersion, v.ReplicationFactor, v.Handoffs)
	}
	if first := v.replicas(0); v.MapVersion > 0 && (len(first) == 0 || first[0].Leader == 0) {
		problems = append(problems, "the map has no leader: restart its voters, or restore a backup if a majority is lost for good\n")
	}
	fmt.Fprint(w, strings.Join(problems, ""))
	return err
}

// verify compares the replicas of each shard, and those of the map.
func (v *storeView) verify(ctx context.Context, w io.Writer, c replicated.ClientConfig) (all error) {
	omitted := []string{"the causal and eventual keys, if there are any"}
	for _, sh := range v.groups() {
		c.Group = 1 + uint64(sh.Number)
		soon, cancel := context.WithTimeout(ctx, 10*time.Second)
		client, err := replicated.Dial(soon, v.addressesOf(sh), c)
		if err == nil {
			_, err = client.Members(soon) // Verify would wait for a majority
			var result replicated.Verification
			if err == nil {
				result, err = client.Verify(ctx)
			}
			if _ = client.Close(); err == nil { // Close never fails
				fmt.Fprintf(w, "shard %d: %d replicas have the digest %.16s at index %d\n", sh.Number, len(result.Members), result.Members[0].Digest, result.Index)
			}
			if err == nil && len(result.Members) == 1 {
				omitted = append(omitted, fmt.Sprintf("shard %d, because it has only one replica", sh.Number))
			}
		}
		if cancel(); err != nil {
			all = errors.Join(all, fmt.Errorf("shard %d: %w", sh.Number, err))
		}
	}
	if all != nil {
		return all
	}
	return notCompared(w, omitted...)
}

// groups returns the shards, and with them shard 0, whose group runs even if the map
// gives it no keys.
func (v *storeView) groups() []cluster.ShardStatus {
	if len(v.Shards) > 0 && v.Shards[0].Number == 0 {
		return v.Shards
	}
	return append([]cluster.ShardStatus{{Nodes: v.Members.IDs()}}, v.Shards...)
}

// addressesOf returns the known addresses of a shard's nodes.
func (v *storeView) addressesOf(sh cluster.ShardStatus) (addresses []string) {
	for _, id := range sh.Nodes {
		if address := v.Members[id]; address != "" {
			addresses = append(addresses, address)
		}
	}
	return addresses
}
