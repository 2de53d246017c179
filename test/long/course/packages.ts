/** The Debian packages that the page "Teach a course" installs. */
export const PACKAGES = ['caddy', 'git', 'make', 'nftables', 'postgresql', 'python3-venv']
