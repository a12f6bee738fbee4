/** A page that only gives the tests an origin. */
export {}
