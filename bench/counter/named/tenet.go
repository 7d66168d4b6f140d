package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/machine"
)

// nodes are copies of this program. Each reads commands, and responds to each
// with its number of counters.
type nodes struct {
	dir       string
	addresses []string
	in        [4]io.Writer
	out       [4]io.Reader
	client    func() (*group.Client, error)
}

func (n *nodes) start(i int) (*server, error) {
	n.client = sync.OnceValues(func() (*group.Client, error) { return group.NewClient(group.ClientConfig{Addresses: n.addresses[:1]}) })
	cmd := exec.Command(os.Args[0], append([]string{fmt.Sprint("-node=", i+1), fmt.Sprint("-counters=", *count), n.dir}, n.addresses...)...)
	cmd.Stderr, cmd.Env = os.Stderr, append(os.Environ(), "GOMEMLIMIT=280MiB")
	var inErr, outErr error
	n.in[i], inErr = cmd.StdinPipe()
	n.out[i], outErr = cmd.StdoutPipe()
	return &server{cmd}, errors.Join(inErr, outErr, cmd.Start())
}

func (n *nodes) command(i int, command string) (size int, err error) {
	if _, err = fmt.Fprintln(n.in[i], command); err == nil {
		_, err = fmt.Fscanln(n.out[i], &size)
	}
	return size, err
}

func (n *nodes) size(i int) (int, error) { return n.command(i, "size") }

func (n *nodes) fill() error {
	_, err := n.command(0, "fill")
	return err
}

func (n *nodes) admit() error {
	_, err := n.size(3) // waits for its start
	if err == nil {
		_, err = n.command(0, "admit")
	}
	return err
}

func (n *nodes) caller(replicated bool) (func(string) error, error) {
	client, err := n.client()
	add := client.Add
	if replicated {
		add = client.AddReplicated
	}
	return func(name string) error {
		_, err := add(context.Background(), group.Key{Name: name}, 1)
		return err
	}, err
}

func runNode() error {
	ctx, id, peers := context.Background(), machine.NodeID(*asChild), tenet.Peers{}
	for i := 1; i <= max(3, *asChild); i++ {
		peers[machine.NodeID(i)] = flag.Arg(i)
	}
	counters, err := tenet.StartCounters(ctx, tenet.Config{
		ID: id, Dir: filepath.Join(flag.Arg(0), fmt.Sprint("tenet", id)), Peers: peers, Join: id > 3, Logger: slog.New(slog.DiscardHandler),
		SegmentBytes: 8 << 20, // so that the log is compacted during the run
	}, group.Config{})
	if err != nil {
		return err
	}
	for commands := bufio.NewScanner(os.Stdin); commands.Scan(); {
		switch commands.Text() {
		case "fill":
			err = fill(ctx, counters)
		case "admit":
			err = counters.AddMember(ctx, 4, flag.Arg(4))
		}
		size, sizeErr := counters.Len(ctx)
		if err := errors.Join(err, sizeErr); err != nil {
			return err
		}
		fmt.Println(size)
	}
	return nil
}

func fill(ctx context.Context, counters *group.Counters) error {
	var next atomic.Int64
	return together(1000, func() (err error) {
		for i := int(next.Add(1)); i <= *count && err == nil; i = int(next.Add(1)) {
			_, err = counters.Add(ctx, group.Key{Name: name(i - 1)}, 1)
		}
		return err
	})
}
