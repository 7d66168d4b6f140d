package tlc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/config"
)

// ErrDistributedLiveness is returned for a model with liveness properties, which
// TLC's distributed mode would skip without a message.
var ErrDistributedLiveness = errors.New("TLC's distributed mode cannot check liveness: remove those properties from the configuration")

// network returns the Java options of a process that talks to the server at an
// address. The process advertises the IP address from which it reaches the
// server.
func network(address string) (host string, options []string, err error) {
	host, port, err := net.SplitHostPort(address)
	if n, portErr := strconv.ParseUint(port, 10, 16); err != nil || portErr != nil || n == 0 || host == "" || net.ParseIP(host).IsUnspecified() {
		return "", nil, fmt.Errorf("invalid server address %q: expected the HOST:PORT that workers connect to, such as 10.0.0.1:10997", address)
	}
	route, err := net.Dial("udp", address) // sends nothing
	if err != nil {
		return "", nil, err
	}
	local, _, err := net.SplitHostPort(route.LocalAddr().String())
	return host, []string{"-Djava.rmi.server.hostname=" + local, "-Dtlc2.tool.distributed.TLCServer.port=" + port}, errors.Join(err, route.Close())
}

// serve runs the server of the distributed mode, given the arguments of a local
// run. The server checks neither assumptions nor liveness, so a local run goes
// first, up to the initial states.
func (t *TLC) serve(ctx context.Context, work string, local []string, o Options) (out string, exitCode int, err error) {
	_, options, err := network(o.Serve)
	if err != nil {
		return "", 0, err
	} else if o.Dump != "" {
		return "", 0, errors.New("TLC's distributed mode cannot write the state graph")
	}
	const assumptionsHold = "Computing initial states"
	start, stop := context.WithCancel(ctx)
	defer stop()
	out, exitCode, err = t.run(start, work, local, &trigger{text: assumptionsHold, do: stop})
	if !strings.Contains(out, assumptionsHold) {
		return out, exitCode, err
	} else if strings.Contains(out, checksLiveness) {
		return "", 0, ErrDistributedLiveness
	}
	args := slices.Concat(options, local)
	// The server ignores CHECK_DEADLOCK. The local run has parsed this file.
	text, _ := os.ReadFile(filepath.Join(work, copiedConfig))
	if c, err := config.Parse("", text); err == nil && c.CheckDeadlock != nil && !*c.CheckDeadlock {
		args = append(args, "-deadlock")
	}
	args[slices.Index(args, "tlc2.TLC")] = "tlc2.tool.distributed.TLCServer"
	// TLC names its directory after the current second, and fails if the local run has left one of that name.
	args[slices.Index(args, "-metadir")+1] = filepath.Join(work, "server")
	for _, option := range []string{"-workers", "-lncheck"} {
		i := slices.Index(args, option)
		args = slices.Delete(args, i, i+2)
	}
	out, exitCode, err = t.run(ctx, work, args, o.Out)
	if exitCode == 0 && errorText(out) != "" {
		exitCode = 255 // the server of TLC 2.18 always exits with 0, and names no property
	}
	return out, exitCode, err
}

// trigger is a writer that calls a function once its input contains a text.
type trigger struct {
	text string
	do   func()
	seen []byte
}

func (t *trigger) Write(p []byte) (int, error) {
	if t.seen = append(t.seen, p...); bytes.Contains(t.seen, []byte(t.text)) {
		t.do()
	}
	return len(p), nil
}

// Work runs a worker of the distributed mode until the server at the address
// has finished. It waits for the server to start, and gets the model from it.
// It uses the options Workers, Memory, Brief and Out.
func (t *TLC) Work(ctx context.Context, server string, o Options) error {
	host, options, err := network(server)
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "tenet-tlc-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(work) }()
	if o.Workers == 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	const class = "tlc2.tool.distributed.TLCWorker"
	options = append(options, "-D"+class+".threadCount="+strconv.Itoa(o.Workers))
	out, exitCode, err := t.run(ctx, work, append(append(options, t.javaOptions(o, work)...), class, host), o.Out)
	if err != nil {
		return err
	}
	return workerError(out, exitCode)
}

// workerError returns the error that the output of a worker reports, or nil.
func workerError(out string, exitCode int) error {
	const harmless = "Error: VM does not allow to get the UnicastRef port." // only the worker's name lacks the port
	if text := errorText(strings.ReplaceAll(out, harmless, "")); exitCode != 0 || text != "" {
		return fmt.Errorf("TLC's worker failed (exit code %d): %s", exitCode, text)
	}
	return nil
}
