// Imports the modules of Node.js for builtins.js, which can't `require` them in a bundle in the format of ES modules.
import asyncHooks from 'node:async_hooks';
import crypto from 'node:crypto';
import fs from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import path from 'node:path';
import timers from 'node:timers/promises';
import util from 'node:util';
import imported from './imported.js';

Object.assign(imported, { asyncHooks, crypto, fs, http, https, net, path, timers, util });
