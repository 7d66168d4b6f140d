----------------------------- MODULE MCLiveness -----------------------------
\* A watcher catches up at a replica that crashes.
EXTENDS KV

MCChoices == <<
    {"put both"},
    {"clear"},
    {"compact", "put"}>>
=============================================================================
