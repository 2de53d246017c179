#!/bin/bash
sleep 3
bash "$LAB/report.sh" VERSION "$1"
