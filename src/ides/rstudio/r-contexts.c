// Provides Rf_countContexts, which rsession 2024.04 calls to see whether the debugger is active. R 4.5 has this function, but
// does not export it.
#include <setjmp.h>
#include <stdlib.h>
#include <string.h>

// The first fields of an evaluation context in R 4.5 (RCNTXT). They are no public interface, so each minor version of R must
// pass test/long/rstudio/newest-r.test.ts before usable-r.ts names it.
struct context {
  struct context *outer;
  int kind;
  sigjmp_buf jump;
  int protected_top, depth;
  void *arguments, *function, *caller, *call, *environment;
};

enum { TOP_LEVEL = 0, FUNCTION = 4 };

extern struct context *R_GlobalContext;
extern int RDEBUG(void *environment);

// Counts the contexts of one kind. With `debugged`, it also counts the functions that the debugger steps through.
int Rf_countContexts(int kind, int debugged) {
  int count = 0;
  for (struct context *each = R_GlobalContext; each != NULL && each->kind != TOP_LEVEL; each = each->outer) {
    count += each->kind == kind || (debugged && (each->kind & FUNCTION) && RDEBUG(each->environment));
  }
  return count;
}

// Removes this library, which is the first entry, from LD_PRELOAD, so that the children of rsession do not load it.
__attribute__((constructor)) static void leave_preload(void) {
  const char *all = getenv("LD_PRELOAD");
  const char *others = all == NULL ? NULL : strchr(all, ':');
  if (others == NULL) unsetenv("LD_PRELOAD");
  else setenv("LD_PRELOAD", others + 1, 1);
}
