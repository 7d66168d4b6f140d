------------------------------- MODULE MCThree ------------------------------
\* Two views on three nodes that all hear each other.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, << >>, {1, 2, 3}), View(2, << >>, {1, 2, 3})},
    !.commands = 1,
    !.writers = {1, 2, 3}]
=============================================================================
