# Gives a job pipes for its two outputs, starts a process that copies them to the files, and becomes the job's command. A
# program that opens /dev/stderr would otherwise empty the file. Runs as the Launcher's account in the job's directory, with
# the files as its own outputs. Arguments: the architecture, the job's uid and gid, `ordered` or `plain`, and the command.
#
# The drain has its own session, so it outlives plugin and Launcher, and no signal for the job reaches it. It ends when the
# pipes are closed, or after SIGUSR1, once an ordered output is stored. It is written in Perl, because a shell cannot make these
# system calls, and Node needs ten times the memory. It loads no modules, because systems package them separately.
use strict;

my ($architecture, $uid, $gid, $mode, @command) = @ARGV;
my ($SETSID, $SIGPROCMASK, $SIGNALFD, $SETSCHEDULER, $FSTATFS, $O_DIRECT) =
  @{ { x64 => [112, 14, 289, 144, 138, 0x4000], arm64 => [157, 135, 74, 119, 44, 0x10000] }->{$architecture} };
my ($F_SETFL, $F_SETOWN, $F_SETSIG, $F_SETPIPE_SZ, $O_NONBLOCK, $O_ASYNC) = (4, 8, 10, 1031, 0x800, 0x2000);
my ($SIGUSR1, $SIGIO, $SIGWRITE, $NOTICE_BYTES, $EAGAIN) = (10, 29, 40, 128, 11);

# The largest pipe that needs no privileges, in bytes and in packets.
my ($CAPACITY, $PACKETS, $PACKET_BYTES) = (1 << 20, 256, 4096);
# How much of each output waits in memory while the disk is full, in bytes.
my $MOST_HELD = 8 << 20;
my $MISSING = "\n[… some output is missing, because it could not be stored …]\n";
# Limits the file `order` to about 8 MiB.
my $marks_left = 500_000;

my @streams = ({ name => 'stdout', file => \*STDOUT, held => '' }, { name => 'stderr', file => \*STDERR, held => '' });
my $job = $$;
my ($signals, $order, $current, $buffer);

sub refuse {
  my $message = "The job cannot start: $_[0] ($!).\n";
  if (open my $trouble, '>>&=', 3) { syswrite $trouble, $message }
  exit 126;
}

# Two pipes do not show in which order they were written. So each write becomes a packet of its own, and queues a signal that
# names its pipe. Returns false if the system does not allow this.
sub enable_order {
  for (@streams) {
    fcntl($_->{in}, $F_SETPIPE_SZ, $CAPACITY) && fcntl($_->{in}, $F_SETSIG, $SIGWRITE) or return 0;
  }
  open $order, '>>', 'order' or return 0;
  for (@streams) {
    fcntl($_->{in}, $F_SETFL, $O_NONBLOCK | $O_ASYNC) && fcntl($_->{out}, $F_SETFL, $O_DIRECT) or return 0;
  }
  return 1;
}

# The plugin trims the files only a few times a second, and a job can fill a disk faster. So each MiB waits while the disk is
# within its reserve (disk-reserve.ts), and the longer the less of it is left.
my $unchecked_bytes = 0;
sub spare_reserve {
  my ($file, $written) = @_;
  return if ($unchecked_bytes += $written) < 1 << 20;
  $unchecked_bytes = 0;
  return if syscall($FSTATFS, fileno $file, my $facts = "\0" x 256) != 0;
  my ($block_bytes, $blocks, $available) = unpack 'x8 q q x8 q', $facts;
  my $reserve = $blocks * $block_bytes / 10;
  $reserve = 5 << 30 if $reserve > 5 << 30;
  my $shortage = $reserve / ($available * $block_bytes + 1);
  select undef, undef, undef, $shortage > 2.5 ? 1 : 0.025 * $shortage**4 if $shortage > 1;
}

# Writes what is held of a stream, as far as the disk has room.
sub store {
  my ($stream) = @_;
  while ($stream->{held} ne '') {
    my $written = syswrite $stream->{file}, $stream->{held} or return;
    substr $stream->{held}, 0, $written, '';
    spare_reserve($stream->{file}, $written);
  }
  $stream->{drops} = 0;
}

# Adds text to a stream. If the job has switched streams, it first notes where the other one ends; see order-marks.ts.
sub add {
  my ($stream, $text) = @_;
  if ($current && $current != $stream) {
    store($current);
    syswrite $order, "$current->{name} " . (-s $current->{file} || 0) . "\n" if $order && $marks_left-- > 0;
  }
  $current = $stream;
  return if $stream->{drops};
  $stream->{drops} = length $stream->{held} > $MOST_HELD;
  $stream->{held} .= $stream->{drops} ? $MISSING : $text;
}

# Copies one write of the job, or with `$all` everything. `turns` limits this to what the pipe had when the round began, so that
# a busy stream cannot hold up the other. It is 0 if the pipe is empty, because remaining notices are then for copied text.
sub copy {
  my ($stream, $all) = @_;
  while ($stream->{in} && $stream->{turns}-- > 0) {
    # A shorter read could discard the rest of a packet.
    my $bytes = sysread $stream->{in}, $buffer, $CAPACITY;
    if (!$bytes) {
      undef $stream->{in} if defined $bytes || $! != $EAGAIN;
      return $stream->{turns} = 0;
    }
    add($stream, $buffer);
    store($stream) if length $stream->{held} >= 65536;
    # A long write takes several packets.
    return if !$all && $bytes % $PACKET_BYTES;
  }
}

# Returns whether one of the handles becomes readable within the seconds in the first argument.
sub is_readable {
  my ($seconds, @handles) = @_;
  my $bits = '';
  vec($bits, fileno $_, 1) = 1 for @handles;
  return select($bits, undef, undef, $seconds) > 0;
}

# Node.js makes its outputs non-blocking, and drops what has not fitted into a pipe when it exits. Packets fill a pipe soon, so
# the drain shares the job's ends of the pipes, and makes them blocking again. It closes them after the job's program has ended.
sub keep_blocking {
  my $has_ended = !kill 0, $job;
  for (grep { $_->{out} } @streams) {
    if ($has_ended) { undef $_->{out} } else { fcntl $_->{out}, $F_SETFL, $O_DIRECT }
  }
}

# Lets the writes of a very busy job gather, because a round for each of them would cost more time than the job itself needs.
my ($second, $rounds);
sub pace {
  ($second, $rounds) = (time, 0) if time != $second;
  select undef, undef, undef, 0.0003 if ++$rounds > 1000;
}

sub drain {
  my ($is_ordered) = @_;
  my %stream_of = map { fileno $_->{in} => $_ } @streams;
  my ($notices, $is_last);
  until ($is_last) {
    my @open = grep { $_ } map { $_->{in} } @streams;
    my $is_held = grep { $_->{held} ne '' } @streams;
    return if !@open && !$is_held;
    my $is_woken = is_readable($is_held || $streams[0]{out} ? 1 : undef, $signals, @open);
    keep_blocking();
    # A write's notice follows its text. Some systems send none.
    my $lacks_notices = $is_woken && !($is_ordered && is_readable(0.5, $signals));
    my $bytes = sysread($signals, $notices, 16384 * $NOTICE_BYTES) || 0;
    $_->{turns} = $PACKETS for @streams;
    for (my $at = 0; $at < $bytes; $at += $NOTICE_BYTES) {
      my ($signal, $descriptor) = unpack 'L x16 l', substr $notices, $at, 24;
      copy($stream_of{$descriptor}) if $signal == $SIGWRITE && $stream_of{$descriptor};
      $lacks_notices = 1 if $signal == $SIGIO;
      $is_last = 1 if $signal == $SIGUSR1;
    }
    if ($lacks_notices || $is_last) { copy($_, 'all') for @streams }
    store($_) for @streams;
    pace();
  }
  while ($mode eq 'ordered' && grep { $_->{held} ne '' } @streams) {
    sleep 1;
    store($_) for @streams;
  }
}

# Starts the drain, and records its process id and start time for the plugin.
sub start_drain {
  my ($all, $wanted) = (pack('Q', ~0), pack('Q', 0));
  vec($wanted, $_ - 1, 1) = 1 for $SIGUSR1, $SIGIO, $SIGWRITE;
  syscall $SETSID;
  syscall $SIGPROCMASK, 0, $all, 0, 8;
  open $signals, '<&=', syscall($SIGNALFD, -1, $wanted, 8, $O_NONBLOCK) or refuse('no descriptor for signals');
  my $is_ordered = $mode eq 'ordered' && enable_order();
  my $pid = fork // refuse('no process for its output');
  if ($pid == 0) {
    $0 = 'atelier: output of ' . readlink '/proc/self/cwd';
    close STDIN;
    if (!$is_ordered) { undef $_->{out} for @streams }
    if (open my $trouble, '>>&=', 3) { close $trouble }
    # The lowest real-time priority, if it is allowed. The job then cannot fill a pipe while this process waits for a processor.
    syscall $SETSCHEDULER, 0, 1, my $priority = pack 'i', 1 if $is_ordered;
    drain($is_ordered);
    return;
  }
  fcntl $_->{in}, $F_SETOWN, $pid for @streams;
  open my $stat, '<', "/proc/$pid/stat" or return;
  open my $record, '>', 'drain' or return;
  syswrite $record, "$pid " . (split ' ', <$stat> =~ s/.*\) //sr)[19] . "\n";
}

for (@streams) {
  pipe $_->{in}, $_->{out} or refuse('no pipe for its output');
  fcntl $_->{in}, $F_SETFL, $O_NONBLOCK;
  # Opening /dev/stderr needs permission for the pipe.
  chown $uid, $gid, $_->{out};
}
# Forks twice, so that the drain is no child of the job's program.
my $starter = fork // refuse('no process for its output');
if ($starter == 0) { start_drain(); exit 0 }
waitpid $starter, 0;
exit 126 if $?;
open $_->{file}, '>&', $_->{out} or refuse('no pipe for its output') for @streams;
exec { $command[0] } @command or refuse("cannot run $command[0]");
