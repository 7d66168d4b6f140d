package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// redis is a primary and its replicas, which sync each write.
type redis struct {
	dir       string
	addresses []string
}

func (r *redis) start(i int) (*server, error) {
	dir := filepath.Join(r.dir, fmt.Sprint("redis", i))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	ip, port, _ := strings.Cut(r.addresses[i], ":")
	cmd := exec.Command("redis-server", "--bind", ip, "--port", port, "--dir", dir,
		"--appendonly", "yes", "--appendfsync", "always", "--save", "", "--repl-diskless-sync-delay", "0")
	if i > 0 {
		cmd.Args = append(append(cmd.Args, "--replicaof"), strings.Split(r.addresses[0], ":")...)
	}
	return &server{cmd}, cmd.Start()
}

type connection struct {
	net.Conn
	responses *bufio.Reader
}

func (r *redis) dial(i int) (connection, error) {
	conn, err := net.Dial("tcp", r.addresses[i])
	return connection{conn, bufio.NewReader(conn)}, err
}

// do pipelines commands that return integers, and returns the last.
func (c connection) do(commands ...string) (n int, err error) {
	_, err = fmt.Fprint(c, strings.Join(commands, "\r\n"), "\r\n")
	for i := 0; i < len(commands) && err == nil; i++ {
		var line string
		if line, err = c.responses.ReadString('\n'); err == nil {
			n, err = strconv.Atoi(strings.Trim(line, ":\r\n"))
		}
	}
	return n, err
}

func (r *redis) once(i int, commands ...string) (int, error) {
	c, err := r.dial(i)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	return c.do(commands...)
}

func (r *redis) size(i int) (int, error) { return r.once(i, "DBSIZE") }
func (*redis) admit() error              { return nil }

func (r *redis) fill() error {
	commands := make([]string, *count)
	for i := range commands {
		commands[i] = "INCR " + name(i)
	}
	_, err := r.once(0, commands...)
	return err
}

func (r *redis) caller(replicated bool) (func(string) error, error) {
	c, err := r.dial(0)
	return func(name string) error {
		commands := []string{"INCR " + name}
		if replicated {
			commands = append(commands, "WAIT 1 0")
		}
		_, err := c.do(commands...)
		return err
	}, err
}
