------------------------------ MODULE MCDropped -----------------------------
\* The head is dropped from the chain, and is read twice.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, <<1, 2, 3>>, {1, 2}), View(2, <<2, 3>>, {2, 3})},
    !.commands = 1,
    !.writers = {2},
    !.reads = 2,
    !.readers = {1},
    !.until = 4]
=============================================================================
