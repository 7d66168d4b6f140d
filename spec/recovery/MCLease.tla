------------------------------- MODULE MCLease ------------------------------
\* The head takes a lease, and is dropped from the chain.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, <<1, 2, 3>>, {1, 2}), View(2, <<2, 3>>, {2, 3})},
    !.commands = 1,
    !.writers = {2},
    !.reads = 1,
    !.readers = {1},
    !.until = 3]
=============================================================================
