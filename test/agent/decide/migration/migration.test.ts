import { describeCases } from '../decision-case.ts';
import { MIGRATION_CASES } from './migration-cases.ts';
import { SOURCE_SAFETY_CASES } from './source-safety-cases.ts';

describeCases('a member that migrates or adopts data', [...MIGRATION_CASES, ...SOURCE_SAFETY_CASES]);
