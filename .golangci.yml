version: "2"
run:
  build-tags: [nomsgpack, peers] # the benchmark's peers, which the shipped program lacks
linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - bodyclose
    - copyloopvar
    - errorlint
    - gocritic
    - gosec
    - misspell
    - nilerr
    - noctx
    - nolintlint
    - revive
    - rowserrcheck
    - unconvert
    - unparam
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    gosec:
      excludes:
        - G115 # integer conversions: the binary formats here are full of checked ones
        - G304 # a program that reads the files its user names
    misspell:
      locale: UK
      ignore-rules: [artifact, artifacts, color, leveler, humanize] # the protocol's word, two of Go's, and a module
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: var-naming
        - name: context-as-argument
        - name: error-return
        - name: indent-error-flow
        - name: unreachable-code
    staticcheck:
      checks: ["all", "-ST1000", "-QF1008"]
  exclusions:
    rules:
      - path: _test\.go|^internal/testkit/clustertest/
        linters: [gosec, noctx, bodyclose, unparam, errcheck]
      # The suite's peers serve logs to nodes, and never pages. Unrelated edits change which of their
      # writes the check for cross-site scripting reports, so comments on those lines would go stale.
      - path: ^conformance/peer/
        linters: [gosec]
        text: G705
      # This tool reads and writes the logs that the Makefile names.
      - path: ^cmd/internal/runtests/
        linters: [gosec]
        text: G703
formatters:
  enable: [gofmt]
