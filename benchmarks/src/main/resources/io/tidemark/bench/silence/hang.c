// Preloaded into a broker: while the file $HANG_FLAG exists, a write to a segment below $HANG_DIR does not return.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

static void hold(int fd) {
  const char *flag = getenv("HANG_FLAG"), *dir = getenv("HANG_DIR");
  if (!flag || !dir || access(flag, F_OK) != 0) return;
  char link[32], path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 4) return;
  path[length] = 0;
  if (strncmp(path, dir, strlen(dir)) != 0 || strcmp(path + length - 4, ".log") != 0) return;
  while (access(flag, F_OK) == 0) usleep(100000);
}

#define HOLD_THEN_CALL(name, fd, ...)        \
  static __typeof__(name) *next;             \
  if (!next) next = dlsym(RTLD_NEXT, #name); \
  hold(fd);                                  \
  return next(fd, __VA_ARGS__)

ssize_t write(int fd, const void *bytes, size_t size) { HOLD_THEN_CALL(write, fd, bytes, size); }
ssize_t writev(int fd, const struct iovec *parts, int count) { HOLD_THEN_CALL(writev, fd, parts, count); }
ssize_t pwrite64(int fd, const void *bytes, size_t size, off64_t at) { HOLD_THEN_CALL(pwrite64, fd, bytes, size, at); }
