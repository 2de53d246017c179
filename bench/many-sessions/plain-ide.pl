# A FAKE JupyterLab that needs less than 1 MB, so that thousands fit on one machine. It loads no modules for that reason.
# It reports a busy kernel, so that its session stays Active. It echoes short WebSocket frames, and pings the WebSockets
# at /pinged as Jupyter does. Its response to an upgrade lacks Sec-WebSocket-Accept, so browsers cannot use it.
my ($AF_UNIX, $SOCK_STREAM, $PING_SECONDS) = (1, 1, 5);
my (%clients, $pinged_at);

# As for real IDEs, the permissions of the folder control access, not those of the socket.
umask 0;
socket(my $server, $AF_UNIX, $SOCK_STREAM, 0) or die "socket: $!\n";
bind($server, pack('S a108', $AF_UNIX, $ENV{ATELIER_SOCKET})) && listen($server, 64) or die "listen: $!\n";
$SIG{TERM} = sub { exit 0 };
$SIG{PIPE} = 'IGNORE';

sub answer_request {
  my ($client) = @_;
  $client->{input} =~ s/\A(.*?)\r\n\r\n//s or return;
  my $head = $1;
  if ($head =~ /^upgrade: websocket/mi) {
    @$client{qw(upgraded pinged)} = (1, scalar $head =~ m{/pinged });
    return syswrite $client->{socket}, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n";
  }
  my $body = $head =~ m{/api/kernels } ? '[{"execution_state":"busy"}]' : '{}';
  syswrite $client->{socket}, "HTTP/1.1 200 OK\r\nContent-Length: " . length($body) . "\r\n\r\n$body";
}

# Frames of browsers are masked (RFC 6455, 5.2).
sub echo_frames {
  my ($client) = @_;
  while (length $client->{input} >= 6) {
    my ($kind, $size, $mask) = unpack 'C C a4', $client->{input};
    $size &= 0x7f;
    return if length $client->{input} < 6 + $size;
    my $masked = substr(substr($client->{input}, 0, 6 + $size, ''), 6);
    syswrite $client->{socket}, pack('C C', $kind, $size) . ($masked ^ substr($mask x $size, 0, $size));
  }
}

while (1) {
  my $ready = '';
  vec($ready, $_, 1) = 1 for fileno $server, keys %clients;
  my @pinged = grep { $_->{pinged} } values %clients;
  next if select($ready, undef, undef, @pinged ? $PING_SECONDS : undef) < 0;
  if (time - $pinged_at >= $PING_SECONDS) {
    syswrite $_->{socket}, "\x89\0" for @pinged;
    $pinged_at = time;
  }
  for my $number (grep { vec $ready, $_, 1 } keys %clients) {
    my $client = $clients{$number};
    if (!sysread $client->{socket}, $client->{input}, 4096, length $client->{input}) {
      close delete($clients{$number})->{socket};
    } elsif ($client->{upgraded}) {
      echo_frames($client);
    } else {
      answer_request($client);
    }
  }
  if (vec($ready, fileno $server, 1) && accept(my $socket, $server)) {
    $clients{ fileno $socket } = { socket => $socket, input => '' };
  }
}
