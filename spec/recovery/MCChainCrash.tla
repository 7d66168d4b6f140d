---------------------------- MODULE MCChainCrash ----------------------------
\* Any member of a chain crashes, and any is read.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, <<1, 2, 3>>, {1, 2, 3})},
    !.commands = 1,
    !.writers = {1},
    !.reads = 1,
    !.readers = {1, 2, 3},
    !.crashes = 1,
    !.crashing = {1, 2, 3}]
=============================================================================
