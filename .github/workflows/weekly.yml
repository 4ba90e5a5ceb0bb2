name: weekly

on:
    workflow_dispatch:
    schedule:
        - cron: "23 3 * * 6"

permissions:
    contents: read

jobs:
    # Each command has a runner to itself, since another one would disturb the benchmarks' timing.
    check:
        name: ${{ matrix.command }}
        # The schedule would use up a private repository's free minutes.
        if: github.event_name != 'schedule' || !github.event.repository.private
        runs-on: ubuntu-latest
        timeout-minutes: 300
        strategy:
            fail-fast: false
            matrix:
                command:
                    # Includes --replay, --trades, --economy and --cpu.
                    - bench
                    - bench -- --workloads
                    - bench -- --churn 2000
                    - bench -- --outages
                    - bench -- --load
                    - bench -- --scans
                    - bench -- --growth
                    - bench -- --map
                    - bench -- --server
                    - bench -- --server-scale
                    - bench -- --desk
                    - mutate
                    - mutate -- --search
                    - mutate -- --lifetimes
                    # Includes the tests that test:rest omits.
                    - test:all
                    # The short specs, compiled as on live servers.
                    - test:quick -- --optimize
                    - test:place
                    - test -- remoteSamples
                    - models
                    - test:chaos
                    - test:chaos -- --window
                    - test:planted
                    - test:soak
                    # A build that differs from itself has a game that its seed does not replay.
                    - simulate -- --compare HEAD
        steps:
            - uses: actions/checkout@v7
              with:
                  # The tests, the mutants and --growth need the build of the last release.
                  fetch-depth: 0
            - uses: actions/setup-node@v7
              with:
                  node-version: 26
                  cache: npm
            - run: npm ci --no-audit --no-fund
            - run: npm run ${{ matrix.command }}
