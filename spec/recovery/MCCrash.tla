------------------------------- MODULE MCCrash ------------------------------
\* Any node crashes during two views.
EXTENDS Recovery

MCBounds == [Nothing EXCEPT
    !.views = {View(1, << >>, {1, 3}), View(2, << >>, {2, 3})},
    !.commands = 2,
    !.writers = {1, 2},
    !.crashes = 1,
    !.crashing = {1, 2, 3}]
=============================================================================
