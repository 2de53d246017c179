# shellcheck shell=sh
# The credential_process of a profile: exchanges the token of the credential $1 for temporary keys. Some clients would send
# the token to Amazon whatever their settings say, so they get only the keys.
unset AWS_ENDPOINT_URL_STS
# shellcheck source=/dev/null
. "${0%/*}/$1.variables"
address=${AWS_ENDPOINT_URL_STS:-https://sts.amazonaws.com}
answer=$(curl -q -sS -m 30 -d Action=AssumeRoleWithWebIdentity -d Version=2011-06-15 --data-urlencode "RoleArn=$AWS_ROLE_ARN" \
  --data-urlencode "RoleSessionName=$AWS_ROLE_SESSION_NAME" --data-urlencode "WebIdentityToken@$AWS_WEB_IDENTITY_TOKEN_FILE" "$address/") || exit

field() { printf '%s\n' "$answer" | sed -n "s|.*<$1>\([^<]*\)</$1>.*|\1|p"; }

if [ -z "$(field AccessKeyId)" ]; then
  echo "atelier: $address has refused the token of $1. $(field Message)" >&2
  exit 1
fi
printf '{"Version":1,"AccessKeyId":"%s","SecretAccessKey":"%s","SessionToken":"%s","Expiration":"%s"}\n' \
  "$(field AccessKeyId)" "$(field SecretAccessKey)" "$(field SessionToken)" "$(field Expiration)"
