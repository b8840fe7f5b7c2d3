// Replaces node:assert for pino's streams. The real module would load a diff printer, and open the terminal to detect colors.
'use strict';
module.exports = (condition, message) => {
  if (!condition) {
    throw new Error(message);
  }
};
