// Rank 1 panics. The guard finalizes MPI while the rank unwinds, and the job hangs. It needs Open MPI.
use std::ptr::{addr_of_mut, null_mut};
#[link(name = "mpi")]
extern "C" {
    static mut ompi_mpi_comm_world: u8;
    fn MPI_Init(argc: *mut i32, argv: *mut u8) -> i32;
    fn MPI_Finalize() -> i32;
    fn MPI_Comm_rank(comm: *mut u8, rank: *mut i32) -> i32;
    fn MPI_Barrier(comm: *mut u8) -> i32;
}
struct Universe;
impl Drop for Universe {
    fn drop(&mut self) { unsafe { MPI_Finalize(); } }
}
fn main() {
    let mut rank = 0;
    unsafe { MPI_Init(null_mut(), null_mut()); MPI_Comm_rank(addr_of_mut!(ompi_mpi_comm_world), &mut rank); }
    let _universe = Universe;
    let mut cells = vec![0; 4];
    cells[4 * rank as usize] += 1;  // A
    unsafe { MPI_Barrier(addr_of_mut!(ompi_mpi_comm_world)); }
}
