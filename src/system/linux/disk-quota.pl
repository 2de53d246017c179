# Reads and sets the kernel's quotas of users, with quotactl_fd of Linux 5.14. Each line of the input has a folder, and may begin
# with a uid and a hard limit in KiB, separated by tabs. For each line, it prints `ok`, `off`, or an error. A folder that does not
# exist yet stands for the nearest one above it.
use strict;

my ($QUOTACTL_FD, $GET_STATE, $SET_QUOTA, $IS_ENFORCED, $ONLY_BLOCK_LIMITS) = (443, 0x00580500, 0x80000800, 2, 1);
my $ENOENT = 2;

sub handle {
  my ($path, $uid, $kib) = @_;
  my $folder;
  until (open $folder, '<', $path) {
    return "$!" if $! != $ENOENT || $path !~ s{[^/]+/*$}{};
  }
  syscall($QUOTACTL_FD, fileno $folder, $GET_STATE, 0, my $state = "\0" x 256) == 0 or return 'off';
  return 'off' if !(unpack('x2 S', $state) & $IS_ENFORCED);
  return 'ok' if !defined $uid;
  my $quota = pack 'Q8 L x4', $kib, (0) x 7, $ONLY_BLOCK_LIMITS;
  return syscall($QUOTACTL_FD, fileno $folder, $SET_QUOTA, $uid + 0, $quota) == 0 ? 'ok' : "$!";
}

while (my $line = <STDIN>) {
  my ($uid, $kib, $path) = $line =~ /^(?:(\d+)\t(\d+)\t)?(.*)/;
  print handle($path, $uid, $kib), "\n";
}
