"""Requests the address in the first argument with the key on standard input, where curl is missing. See get.sh."""

import sys
import urllib.error
import urllib.request

request = urllib.request.Request(sys.argv[1])
request.add_unredirected_header("Authorization", "Bearer " + sys.stdin.read())
try:
    response = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=45)
except urllib.error.HTTPError as error:
    response = error
with open(sys.argv[2], "wb") as file:
    file.write(response.read())
print(response.getcode())
