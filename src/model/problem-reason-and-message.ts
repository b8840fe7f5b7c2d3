/** Why something is blocked or wrong: a reason for programs, and a clause or sentence for users. */
export type Problem<Reason extends string = string> = { readonly reason: Reason; readonly message: string };
