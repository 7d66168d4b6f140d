# What golangci-lint checks. .ci/run also runs gofmt, go vet and staticcheck (see staticcheck.conf),
# so their analyzers are left out here. A finding is fixed; where it is wrong, the line says
# //nolint:linter // why.
version: "2"

run:
  tests: true

linters:
  default: none
  enable:
    - errcheck      # errors that nobody looks at
    - errorlint     # comparisons of errors that wrapping breaks
    - gocritic      # small mistakes; the chosen checks are below
    - govet         # only the analyzers that go vet lacks
    - ineffassign   # assignments that nothing reads
    - misspell      # American spelling
    - nolintlint    # a suppressed finding names its linter and says why
    - revive        # doc comments on what is exported
    - testifylint   # assertions that say less than they could
    - unconvert     # conversions to the same type
    - unparam       # parameters and results that never vary
  settings:
    errcheck:
      exclude-functions: # to a buffer, or to the terminal whose loss nobody can be told
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (net.Conn).Close # who needs to know has asked the other end
        - (net.Listener).Close
    gocritic:
      enabled-tags: [diagnostic]
      disabled-checks:
        - commentedOutCode # takes formulas in comments for code
        - evalOrder        # takes methods that change what a returned pointer points at for mistakes
    govet:
      enable-all: true
      disable:
        - fieldalignment # fields stand in the order in which they are read
        - shadow         # err in an inner scope is an idiom
        # go vet runs the rest: go tool vet help lists them.
        - appends
        - asmdecl
        - assign
        - atomic
        - bools
        - buildtag
        - cgocall
        - composites
        - copylocks
        - defers
        - directive
        - errorsas
        - framepointer
        - hostport
        - httpresponse
        - ifaceassert
        - loopclosure
        - lostcancel
        - nilfunc
        - printf
        - shift
        - sigchanyzer
        - slog
        - stdmethods
        - stdversion
        - stringintconv
        - structtag
        - testinggoroutine
        - tests
        - timeformat
        - unmarshal
        - unreachable
        - unsafeptr
        - unusedresult
        - waitgroup
    misspell:
      locale: US
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: exported
        - name: package-comments
        - name: receiver-naming
        - name: unexported-return
        - name: var-naming
    testifylint:
      enable-all: true
  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [unparam]
      - path: _test\.go
        text: fieldalignment

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
