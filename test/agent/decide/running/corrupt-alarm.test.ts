import { describeCases } from '../decision-case.ts';
import { CORRUPT_ALARM_CASES } from './corrupt-alarm-cases.ts';

describeCases('the agent of a leader that has raised CORRUPT', CORRUPT_ALARM_CASES);
