package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/internal/loopback"
)

const nodes = 3

// cluster is three processes of etcd or of Tenet, with their default settings
// except for etcd's quota.
type cluster struct {
	peers, endpoints []string
	commands         [][]string
	dir              string
	running          [nodes]*exec.Cmd
	// earlierPeak is the highest RSS before the last resetPeak.
	earlierPeak int64
}

// numbered returns "1=a,2=b,3=c".
func numbered(scheme string, all []string) string {
	var parts []string
	for i, address := range all {
		parts = append(parts, fmt.Sprintf("%d=%s%s", i+1, scheme, address))
	}
	return strings.Join(parts, ",")
}

// start starts a cluster in a new folder below dir.
func start(ctx context.Context, s *system, dir string) (*cluster, error) {
	free, err := loopback.Addresses(2 * nodes)
	if err != nil {
		return nil, err
	}
	c := &cluster{peers: free[:nodes], endpoints: free[nodes:]}
	if c.dir, err = os.MkdirTemp(dir, s.program); err != nil {
		return nil, err
	}
	for i := range nodes {
		id, peer, endpoint := strconv.Itoa(i+1), "http://"+c.peers[i], "http://"+c.endpoints[i]
		args := append([]string{"serve", "--id", id, "--dir", id, "--peers", numbered("", c.peers), "--endpoints", numbered("", c.endpoints)}, strings.Fields(*serve)...)
		if s.program == etcd {
			args = []string{
				"--name", id, "--data-dir", id, "--log-level", "error", "--initial-cluster", numbered("http://", c.peers),
				"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--listen-client-urls", endpoint, "--advertise-client-urls", endpoint,
				"--quota-backend-bytes", strconv.Itoa(8 << 30), // etcd keeps the history of all large puts
			}
		}
		c.commands = append(c.commands, append([]string{filepath.Join(cmp.Or(*programs, dir), s.program)}, args...))
		if err := c.start(ctx, i); err != nil {
			c.close()
			return nil, err
		}
	}
	return c, nil
}

func (c *cluster) start(ctx context.Context, i int) error {
	command := exec.CommandContext(ctx, c.commands[i][0], c.commands[i][1:]...)
	command.Dir = c.dir
	if *verbose {
		command.Stderr = os.Stderr
	}
	if err := command.Start(); err != nil {
		return err
	}
	c.running[i] = command
	return nil
}

func (c *cluster) kill(i int) {
	if command := c.running[i]; command != nil {
		_ = command.Process.Kill() // it may have ended
		_ = command.Wait()         // which says that it was killed
		c.running[i] = nil
	}
}

func (c *cluster) close() {
	for i := range nodes {
		c.kill(i)
	}
}

func dial(endpoints ...string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
}

// leader waits until all nodes answer reads, and returns which of them leads.
func (c *cluster) leader(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	leader := -1
	for i := 0; i < nodes || leader < 0; {
		leads, err := leads(ctx, c.endpoints[i%nodes])
		if leads {
			leader = i % nodes
		}
		if err == nil {
			i++
		} else if ctx.Err() != nil {
			return 0, fmt.Errorf("%s does not serve: %w", strings.Join(c.commands[i%nodes], " "), err)
		}
	}
	return leader, nil
}

func leads(ctx context.Context, endpoint string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	conn, err := dial(endpoint)
	if err != nil {
		return false, err
	}
	_, read := conn.Get(ctx, "a")
	s, err := conn.Status(ctx, endpoint)
	err = errors.Join(read, err, conn.Close())
	return err == nil && s.Leader == s.Header.MemberId, err
}

// cpu returns how much time the servers have computed, or 0 where there is no /proc.
func (c *cluster) cpu() (sum time.Duration) {
	for _, command := range c.running {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", command.Process.Pid))
		if fields := strings.Fields(string(text)); len(fields) > 14 {
			user, _ := strconv.Atoi(fields[13])
			kernel, _ := strconv.Atoi(fields[14])
			sum += time.Duration(user+kernel) * 10 * time.Millisecond
		}
	}
	return sum
}
