/** Converts between the data of the formation ConfigMap and the state machine's view of it. */

import { formatFormationRecord, parseFormationRecord } from '../cluster-formation-record.ts';
import {
  type FenceRecord,
  formatFenceRecord,
  HOLD_KEY,
  parseFenceRecord,
} from '../recovery-fencing-record.ts';
import {
  formatRestoreRecord,
  parseRestoreRecord,
  RESTORES_KEY,
  type Transaction,
} from '../restore-progress-record.ts';
import { formatRollbackRecord, parseRollbackRecord, RETURN_KEY } from '../restore-rollback-record.ts';
import { formatRestoreSource, parseRestoreSource, RESTORE_KEY } from '../restored-data-location.ts';
import type { StateChange, StoredState } from './state-machine-types.ts';

export type ConfigMapData = Readonly<Record<string, string>>;

type Invalid = { readonly invalid: string };

export function readStoredState(data: ConfigMapData): StoredState | Invalid {
  const formation = parseFormationRecord(data['record'] ?? '');
  if ('invalid' in formation) {
    return { invalid: `key record: ${formation.invalid}` };
  }
  const text = data[RESTORES_KEY];
  const restores = text === undefined ? undefined : parseRestoreRecord(text);
  if (restores !== undefined && 'invalid' in restores) {
    return { invalid: `key ${RESTORES_KEY}: ${restores.invalid}` };
  }
  return {
    formation,
    restores,
    source: validOrAbsent(parseRestoreSource(data[RESTORE_KEY] ?? '')),
    dataReturn: validOrAbsent(parseRollbackRecord(data[RETURN_KEY] ?? '')),
    hold: validOrAbsent(parseFenceRecord(data[HOLD_KEY] ?? '')),
  };
}

/** Returns the data after `change`. Agents of every release read the keys `restore`, `return` and `hold`. */
export function applyStateChange(data: ConfigMapData, change: StateChange): ConfigMapData {
  const { [HOLD_KEY]: _derived, ...rest } = data;
  const { restores, formation, source, dataReturn } = change;
  const hold = holdOf(restores.active);
  return {
    ...rest,
    [RESTORES_KEY]: formatRestoreRecord(restores),
    ...(formation === undefined ? {} : { record: formatFormationRecord(formation, data['record']) }),
    ...(source === undefined ? {} : { [RESTORE_KEY]: formatRestoreSource(source) }),
    ...(dataReturn === undefined ? {} : { [RETURN_KEY]: formatRollbackRecord(dataReturn) }),
    ...(hold === undefined ? {} : { [HOLD_KEY]: formatFenceRecord(hold) }),
  };
}

/** Members are fenced for exactly as long as a recovery is running and has not reached its cutover. */
function holdOf(active: Transaction | undefined): FenceRecord | undefined {
  return active?.fenced === undefined || active.from === undefined || active.cutover !== undefined
    ? undefined
    : { generation: active.from.generation, by: active.uid, members: active.fenced };
}

function validOrAbsent<T extends object>(parsed: T | Invalid): T | undefined {
  return 'invalid' in parsed ? undefined : parsed;
}
