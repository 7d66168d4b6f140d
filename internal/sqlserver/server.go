// Package sqlserver runs private PostgreSQL, MariaDB, MySQL and PgBouncer
// servers on loopback, for Tenet's own tests and benchmarks. It works on Linux, as root or as any
// other user. The caller imports the drivers.
package sqlserver

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/internal/loopback"
)

// ErrMissing means that a server's programs are not installed.
var ErrMissing = errors.New("on Debian or Ubuntu, run apt-get install postgresql mariadb-server pgbouncer")

const startTimeout = 2 * time.Minute

// A Server is a database server with its data in a temporary directory. Its
// methods must not be called concurrently.
type Server struct {
	// Driver and DSN are the arguments of [sql.Open] for a superuser. The DSN
	// ends with a parameter, so that others can follow after an ampersand.
	Driver, DSN string

	dir            *proctree.Dir
	port, password string
	args           []string // the command line of the server
	process        *proctree.Process
}

// Postgres starts a PostgreSQL server. Settings have the form name=value.
func Postgres(driver string, settings ...string) (*Server, error) {
	return create(driver, settings, func(s *Server) error {
		s.DSN = fmt.Sprintf("postgres://tenet:%s@127.0.0.1:%s/postgres?sslmode=disable", s.password, s.port)
		// With mmap, a killed server leaves no files in /dev/shm.
		s.args = []string{"postgres", "-D", "data", "-h", "127.0.0.1", "-p", s.port, "-k", "", "--dynamic_shared_memory_type=mmap"}
		if err := s.write("password", s.password); err != nil {
			return err
		}
		return s.run("initdb", "-D", "data", "-U", "tenet", "--pwfile=password", "--auth=md5", "--no-sync", "--no-locale", "-E", "UTF8")
	})
}

// MariaDB starts a MariaDB server. Settings have the form name=value.
func MariaDB(driver string, settings ...string) (*Server, error) {
	return create(driver, settings, func(s *Server) error {
		s.DSN = fmt.Sprintf("tenet:%s@tcp(127.0.0.1:%s)/tenet?parseTime=true", s.password, s.port)
		data, tmp := "--datadir="+filepath.Join(s.dir.Path, "data"), "--tmpdir="+s.dir.Path
		s.args = []string{"mariadbd", "--no-defaults", data, tmp, "--bind-address=127.0.0.1", "--port=" + s.port,
			"--socket=socket", "--skip-name-resolve", "--init-file=" + filepath.Join(s.dir.Path, "init.sql")}
		err := s.write("init.sql", "CREATE DATABASE IF NOT EXISTS tenet;\n"+
			"GRANT ALL ON *.* TO tenet@'127.0.0.1' IDENTIFIED BY '"+s.password+"' WITH GRANT OPTION;\n")
		if err != nil {
			return err
		}
		return s.run("mariadb-install-db", "--no-defaults", data, tmp, "--skip-test-db", "--skip-name-resolve")
	})
}

// MySQLVariable is the environment variable with the path of MySQL's mysqld.
// Debian's program of that name is MariaDB.
const MySQLVariable = "TENET_MYSQLD"

// MySQL starts a MySQL server. Settings have the form name=value.
func MySQL(driver string, settings ...string) (*Server, error) {
	program := os.Getenv(MySQLVariable)
	if program == "" {
		return nil, fmt.Errorf("%w; install mysql-server from conda-forge, and set %s to its mysqld", ErrMissing, MySQLVariable)
	}
	return create(driver, settings, func(s *Server) error {
		s.DSN = fmt.Sprintf("tenet:%s@tcp(127.0.0.1:%s)/tenet?parseTime=true", s.password, s.port)
		common := []string{program, "--no-defaults", "--datadir=" + filepath.Join(s.dir.Path, "data"), "--tmpdir=" + s.dir.Path}
		s.args = slices.Concat(common, []string{"--bind-address=127.0.0.1", "--port=" + s.port, "--mysqlx=off",
			"--socket=socket", "--skip-name-resolve", "--init-file=" + filepath.Join(s.dir.Path, "init.sql")})
		err := s.write("init.sql", "CREATE DATABASE IF NOT EXISTS tenet;\n"+
			"CREATE USER IF NOT EXISTS tenet@'127.0.0.1' IDENTIFIED BY '"+s.password+"';\n"+
			"GRANT ALL ON *.* TO tenet@'127.0.0.1' WITH GRANT OPTION;\n")
		if err != nil {
			return err
		}
		return s.run(append(common, "--initialize-insecure")...)
	})
}

// Standby starts a streaming replica of a PostgreSQL server, with the same
// settings and users. SELECT pg_promote() makes it a primary.
func (s *Server) Standby() (*Server, error) {
	return create(s.Driver, nil, func(standby *Server) error {
		standby.follow(s)
		standby.args = slices.Clone(s.args)
		standby.args[slices.Index(s.args, "-p")+1] = standby.port
		return standby.run("pg_basebackup", "-D", "data", "-d", s.DSN, "--write-recovery-conf", "--checkpoint=fast", "--no-sync")
	})
}

// Copy starts a server on a copy of the data of one that is stopped, which is
// faster than a new one. Its settings follow those of the original. Copy may be
// called concurrently.
func (s *Server) Copy(settings ...string) (*Server, error) {
	return create(s.Driver, settings, func(c *Server) error {
		c.follow(s)
		for _, arg := range s.args {
			if arg == s.port || arg == "--port="+s.port {
				arg = strings.Replace(arg, s.port, c.port, 1)
			}
			c.args = append(c.args, strings.Replace(arg, s.dir.Path, c.dir.Path, 1))
		}
		if err := c.run("cp", "-a", s.dir.Path+"/.", "."); err != nil {
			return err
		}
		// MySQL replicates only between different UUIDs, and makes a new one if this is missing.
		return os.RemoveAll(filepath.Join(c.dir.Path, "data", "auto.cnf"))
	})
}

// Demote restarts a PostgreSQL server as a standby that follows no primary.
func (s *Server) Demote() error {
	s.Stop()
	if err := s.write("data/standby.signal", ""); err != nil {
		return err
	}
	return s.Start()
}

// PgBouncer starts a pooler in transaction mode. It leads to an address at which
// this PostgreSQL server is reached. Further settings have the form name=value.
func (s *Server) PgBouncer(address string, further ...string) (*Server, error) {
	return create(s.Driver, nil, func(pooler *Server) error {
		pooler.follow(s)
		if s.Driver == "pgx" {
			// Before version 1.21, PgBouncer does not support prepared statements.
			pooler.DSN += "&default_query_exec_mode=simple_protocol"
		}
		pooler.args = []string{"pgbouncer", "pgbouncer.ini"}
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			return err
		}
		settings := fmt.Sprintf("[databases]\npostgres = host=%s port=%s\n[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = %s\n"+
			"unix_socket_dir =\nauth_file = users\npool_mode = transaction\n", host, port, pooler.port)
		settings += strings.Join(further, "\n") + "\n"
		return errors.Join(pooler.write("pgbouncer.ini", settings), pooler.write("users", fmt.Sprintf("%q %q\n", "tenet", s.password)))
	})
}

// follow gives s the credentials of another server.
func (s *Server) follow(other *Server) {
	s.password = other.password
	s.DSN = strings.Replace(other.DSN, other.Address(), s.Address(), 1)
}

// Address returns the host and port on which the server listens.
func (s *Server) Address() string { return "127.0.0.1:" + s.port }

func create(driver string, settings []string, initialize func(*Server) error) (_ *Server, err error) {
	addresses, err := loopback.Addresses(1)
	if err != nil {
		return nil, err
	}
	s := &Server{Driver: driver, password: rand.Text()}
	_, s.port, _ = net.SplitHostPort(addresses[0])
	if s.dir, err = proctree.TempDir("tenet-sql-", true); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	if err := initialize(s); err != nil {
		return nil, err
	}
	for _, setting := range settings {
		s.args = append(s.args, "--"+setting)
	}
	if err := s.Start(); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Server) write(name, text string) error {
	path := filepath.Join(s.dir.Path, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return err
	}
	return s.dir.Chown(path)
}

// launch looks for a program where Debian installs it, and then in PATH, which
// may have directories that only the caller can enter.
func (s *Server) launch(out io.Writer, args []string) (*proctree.Process, error) {
	versions, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + args[0]) // the pattern is valid
	for _, name := range append(versions, "/usr/sbin/"+args[0], "/usr/bin/"+args[0], args[0]) {
		if path, err := exec.LookPath(name); err == nil {
			return proctree.Start(proctree.Command{Args: append([]string{path}, args[1:]...), Dir: s.dir, Stdout: out, Stderr: out})
		}
	}
	return nil, fmt.Errorf("%s not found: %w", args[0], ErrMissing)
}

func (s *Server) run(args ...string) error {
	var out bytes.Buffer
	p, err := s.launch(&out, args)
	if err != nil {
		return err
	}
	if code := p.Wait(); code != 0 {
		return fmt.Errorf("%s: exit code %d\n%s", args[0], code, &out)
	}
	return nil
}

// Start starts the server after [Server.Kill], and waits until it accepts
// connections.
func (s *Server) Start() error {
	log, err := os.Create(filepath.Join(s.dir.Path, "log"))
	if err != nil {
		return err
	}
	s.process, err = s.launch(log, s.args)
	if err := errors.Join(err, log.Close()); err != nil {
		return err
	}
	if err := s.await(); err != nil {
		text, _ := os.ReadFile(log.Name())
		return fmt.Errorf("%s did not start: %w\n%s", s.args[0], err, text)
	}
	return nil
}

func (s *Server) await() error {
	db, err := sql.Open(s.Driver, s.DSN)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }()
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	for {
		if err := db.PingContext(ctx); err == nil || ctx.Err() != nil {
			return err
		}
		select {
		case <-s.process.Done:
			return errors.New("it exited")
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// Kill sends SIGKILL to all processes of the server, and waits for their end.
func (s *Server) Kill() {
	if s.process != nil {
		s.process.Kill()
		s.process = nil
	}
}

// Stop is like [Server.Kill], for a server that may never start again.
func (s *Server) Stop() {
	if s.process != nil && s.args[0] == "postgres" {
		s.process.Signal(syscall.SIGQUIT) // SIGKILL would leak a System V memory segment
		<-s.process.Done
	}
	s.Kill()
}

// Close stops the server and removes its data.
func (s *Server) Close() error {
	s.Stop()
	return s.dir.Remove()
}
