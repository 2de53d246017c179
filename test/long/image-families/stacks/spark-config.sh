# shellcheck shell=bash
# Adds Spark's modules, as Spark's own file does. A second run would show in the path.
export PYTHONPATH=$SPARK_HOME/python:${PYTHONPATH:-}
export SPARK_CONF_DIR=$SPARK_HOME/conf
