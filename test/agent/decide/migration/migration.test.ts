import { describeCases } from '../decision-case.ts';
import { MIGRATION_CASES } from './migration-cases.ts';

describeCases('a member that migrates or adopts data', MIGRATION_CASES);
