# shellcheck shell=sh
# At the session's memory limit, the system kills this shell and its programs before the IDE.
[ -z "${ATELIER_OOM_SCORE:-}" ] || { echo "$ATELIER_OOM_SCORE" >/proc/self/oom_score_adj; } 2>/dev/null || :
