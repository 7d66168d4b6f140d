----------------------------- MODULE MCReplicas -----------------------------
\* A reader and a watcher of one key go from replica to replica.
EXTENDS KV

MCChoices == <<
    {"put", "put both"},
    {"put", "clear", "move", "compact"},
    {"put", "clear", "move", "compact"}>>
=============================================================================
