# Prints the kernel's quota of this account in the working directory. Fails without quotas, and before Linux 5.14.
open my $folder, '<', '.' or exit 1;
# quotactl_fd(fd, QCMD(Q_GETQUOTA, USRQUOTA), uid, struct if_dqblk)
syscall(443, fileno $folder, 0x80000700, $> + 0, my $quota = "\0" x 72) == 0 or exit 1;
my ($hard, $soft, $bytes, $hard_files, $soft_files, $files) = unpack 'Q6', $quota;
print join ' ', $bytes, 1024 * ($soft || $hard), $files, $soft_files || $hard_files;
