----------------------------- MODULE MCSnapshots ----------------------------
\* A replica starts from a snapshot, its own or another, while a watcher goes on.
EXTENDS KV

MCChoices == <<
    {"grant"},
    {"attach both"},
    {"put", "revoke"},
    {"compact"},
    {"revoke"}>>
=============================================================================
